import type { ConfigPart } from "../machine/config";

/** A script that a server with a brick runs repeatedly while glusterd is running. */
export interface Guard {
  /** The name of its executable and of its unit. */
  name: string;
  description: string;
  script: string;
}

/** A `pgrep -f` pattern for the brick in `$brick`. It is anchored so that it does not match another guard's pgrep. */
export const brickProcess = '"^[^ ]*glusterfsd .*--brick-name $brick "';

/**
 * Runs a guard as often as GlusterFS checks the free space. A timer would log every run.
 * @param args the script's arguments
 */
export function guardPart({ name, description, script }: Guard, args: readonly string[]): ConfigPart {
  const path = `/usr/local/sbin/${name}`;
  const unit = `[Unit]
Description=${description}
After=glusterd.service
PartOf=glusterd.service

[Service]
ExecStart=/bin/sh -c 'while sleep 5; do ${path} ${args.join(" ")}; done'
Restart=always

[Install]
WantedBy=glusterd.service
`;
  return {
    name: name.replace(/^drover-/, ""),
    files: [{ path, content: script, permissions: "0755", onChange: [] }],
    units: { [`${name}.service`]: unit },
  };
}
