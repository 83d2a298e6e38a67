import type { MachineFile } from "../cloud-init/user-data";

/** A machine's PEM certificate, key and CA certificate. */
export interface StorageTls {
  certificate: string;
  key: string;
  authority: string;
}

/** The folder is compiled into GlusterFS: /usr/lib/ssl on Debian 12, and /etc/ssl on Debian 13. */
export function tlsFiles({ certificate, key, authority }: StorageTls): Record<string, string> {
  return Object.fromEntries(
    ["/usr/lib/ssl", "/etc/ssl"].flatMap((folder) => [
      [`${folder}/glusterfs.pem`, certificate],
      [`${folder}/glusterfs.key`, key],
      [`${folder}/glusterfs.ca`, authority],
    ]),
  );
}

/**
 * The units that wait for those files. GlusterFS rereads them per connection, and a client restart would break tasks.
 */
export const tlsReaders = {
  server: { name: "storage", units: ["glusterd.service"], reread: true },
  client: { name: "storage", units: ["drover-shared-volume.service"], reread: true },
};

/** Enables TLS for management connections, between servers and to clients. */
export const secureAccess: MachineFile = {
  path: "/var/lib/glusterd/secure-access",
  content: "option transport.socket.ssl-cert-depth 1\n",
};

/**
 * Moves glusterd's state (server identity, peers and volumes) to the data disk, so that a machine recreated on its old
 * disk rejoins as the same server. Runs before each start and is idempotent.
 */
const stateScript = `#!/bin/sh
set -eu
state=/disk/ssd/data/glusterd
[ -L /var/lib/glusterd ] && exit 0
mkdir -p "$state" /disk/ssd/data/bricks
[ -e /var/lib/glusterd/secure-access ] || rm -f "$state/secure-access"
cp -a --update /var/lib/glusterd/. "$state/"
rm -rf /var/lib/glusterd
ln -s "$state" /var/lib/glusterd
`;

/** Replaces the package's unit. It always restarts glusterd and leaves the bricks running, which serve without it. */
const unit = `[Unit]
Description=GlusterFS server
After=network.target drover-resolver.service
StartLimitIntervalSec=0

[Service]
Type=forking
PIDFile=/run/glusterd.pid
ExecStartPre=/usr/local/sbin/drover-glusterd-state
ExecStart=/usr/sbin/glusterd -p /run/glusterd.pid --log-level WARNING
KillMode=process
Restart=always
RestartSec=2
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;

/** The user-data packages, files and units of a GlusterFS server. */
export function glusterServer(tls: boolean) {
  return {
    packages: ["glusterfs-server"],
    files: [
      { path: "/usr/local/sbin/drover-glusterd-state", content: stateScript, permissions: "0755" },
      ...(tls ? [secureAccess] : []),
    ],
    units: { "glusterd.service": unit },
  };
}
