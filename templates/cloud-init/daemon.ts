export interface DaemonArgs {
  /** The resolvers for containers on bridge networks: BIND on the core machines. */
  resolvers: readonly string[];
  /** URL of a mirror of the public registry. */
  registryMirror?: string;
  /** Extra settings for the machine's role. */
  extra?: object;
}

/** /etc/docker/daemon.json: limits container log size and uses the cluster's DNS. */
export function renderDaemonJson({ resolvers, registryMirror, extra }: DaemonArgs): string {
  const config = {
    "log-driver": "json-file",
    "log-opts": { "max-size": "10m", "max-file": "3" },
    dns: resolvers,
    ...(registryMirror && { "registry-mirrors": [registryMirror] }),
    ...extra,
  };
  return `${JSON.stringify(config, null, 2)}\n`;
}
