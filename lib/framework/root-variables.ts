const names = [
  // The loader and glibc: libraries to load, files to read or write.
  ...["LD_\\w*", "GLIBC_\\w*", "GCONV_PATH", "LOCPATH", "NLSPATH", "MALLOC_TRACE", "HOSTALIASES", "RESOLV_HOST_CONF"],
  // The executor: its agent's address, and the OpenSSL modules for health checks.
  ...["MESOS_\\w*", "OPENSSL_\\w*"],
  // Which `docker` the executor runs, and its configuration, which can name other programs.
  ...["PATH", "HOME", "DOCKER_\\w*"],
];

/** Not anchored at the end: a process reads the name `PATH=/a` with the value `b` as `PATH`. */
const pattern = new RegExp(`^(${names.join("|")})\\b`);

/**
 * Whether a variable of a task with an image could affect root processes on the slave. An app's or job's executor
 * inherits all variables. A pod's executor passes those that do not fit on one line to `docker`.
 */
export function affectsRoot(variable: string): boolean {
  return pattern.test(variable);
}
