const names = [
  // The loader and glibc: libraries to load, files to read or write.
  ...["LD_\\w*", "GLIBC_\\w*", "GCONV_PATH", "LOCPATH", "NLSPATH", "MALLOC_TRACE", "HOSTALIASES", "RESOLV_HOST_CONF"],
  // The executor: where its agent is, and OpenSSL's modules for health checks.
  ...["MESOS_\\w*", "OPENSSL_\\w*"],
  // Which `docker` it starts, and that one's configuration, which names further programs.
  ...["PATH", "HOME", "DOCKER_\\w*"],
];

/** Not to the name's end: to a process `PATH=/a` with the value `b` is `PATH`. */
const pattern = new RegExp(`^(${names.join("|")})\\b`);

/**
 * Whether a variable of a task with an image would change what root does on the slave: an app's or job's executor is
 * started with all of them, and a pod's gives `docker` those that fit no line.
 */
export function steersRoot(variable: string): boolean {
  return pattern.test(variable);
}
