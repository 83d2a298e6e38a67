import { type ConfigPart, type MachineFile, secretFiles } from "../machine/config";

/** A machine's PEM certificate, key and CA certificate. */
export interface StorageTls {
  certificate: string;
  key: string;
  authority: string;
}

/**
 * A server's or client's TLS files. GlusterFS rereads them for each connection, so nothing restarts. Their folder is
 * compiled in: /usr/lib/ssl on Debian 12, and /etc/ssl on Debian 13.
 */
export function storageTls({ certificate, key, authority }: StorageTls): ConfigPart {
  const files = ["/usr/lib/ssl", "/etc/ssl"].flatMap((folder) =>
    secretFiles({
      [`${folder}/glusterfs.pem`]: certificate,
      [`${folder}/glusterfs.key`]: key,
      [`${folder}/glusterfs.ca`]: authority,
    }),
  );
  return { name: "storage-tls", files };
}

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

export const glusterdUnit = "glusterd.service";

/** A GlusterFS server. */
export function glusterServer(tls: boolean): ConfigPart {
  return {
    name: "glusterd",
    packages: ["glusterfs-server"],
    files: [
      { path: "/usr/local/sbin/drover-glusterd-state", content: stateScript, permissions: "0755", onChange: [] },
      ...(tls ? [secureAccess] : []),
    ],
    units: { [glusterdUnit]: unit },
  };
}
