/** Health commands that need only bash, which Debian's and upstream's images both have. */

/**
 * Succeeds when `GET path` returns 200.
 * @param loginFile holds the value of the Authorization header
 */
export function httpHealth(address: string, port: number, path: string, loginFile?: string): string[] {
  const [header, value] = loginFile ? ["Authorization: %s\\r\\n", ` "$(<${loginFile})"`] : ["", ""];
  const request = `GET ${path} HTTP/1.0\\r\\nHost: ${address}\\r\\n${header}\\r\\n`;
  return tcp(address, port, `printf '${request}'${value} >&3; timeout 5 head -n 1 <&3 | grep -q ' 200'`);
}

/** Succeeds when a ZooKeeper server is a leader, a follower or standalone. */
export function zooKeeperHealth(address: string): string[] {
  return tcp(address, 2181, "printf srvr >&3; timeout 5 grep -q ^Mode: <&3");
}

/** Succeeds when a connection is accepted. Small images have BusyBox's nc instead of bash. */
export function tcpHealth(address: string, port: number): string[] {
  const [bash = "", ...args] = tcp(address, port, "true");
  const [flag = "", script = ""] = args;
  return [
    "sh",
    "-c",
    `if command -v ${bash} >/dev/null; then ${bash} ${flag} '${script}'; else nc -z ${address} ${port}; fi`,
  ];
}

function tcp(address: string, port: number, then: string): string[] {
  return ["bash", "-c", `exec 3<>/dev/tcp/${address}/${port} && ${then}`];
}
