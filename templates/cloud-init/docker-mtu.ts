import type { MachineFile } from "./user-data";

const program = "/usr/local/sbin/drover-docker-mtu";

const script = `#!/usr/bin/python3
import json, os, subprocess, sys

path = sys.argv[1]
links = json.loads(subprocess.check_output(["ip", "-json", "-4", "address", "show"]))
uplinks = [link for link in links if link.get("addr_info") and not link["ifname"].startswith(("docker", "br-"))]
with open(path) as file: config = json.load(file)
mtu = min([1500] + [link["mtu"] for link in uplinks])
if config.get("mtu", 1500) != mtu:
    with open(path + ".new", "w") as file:
        json.dump(config | {"mtu": mtu}, file, indent=2)
        file.flush()
        os.fsync(file.fileno())
    os.replace(path + ".new", path)
`;

/**
 * Lowers the MTU of Docker's bridge to the machine's before Docker starts. Docker assumes 1500, so on an overlay network
 * large transfers hang wherever ICMP is blocked.
 */
export const dockerMtu: { files: MachineFile[] } = {
  files: [
    { path: program, content: script, permissions: "0755" },
    {
      path: "/etc/systemd/system/docker.service.d/30-mtu.conf",
      content: `[Service]\nExecStartPre=-${program} /etc/docker/daemon.json\n`,
    },
  ],
};
