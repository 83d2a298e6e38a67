/** A script that a server with a brick runs repeatedly while glusterd is running. */
export interface Guard {
  /** The name of its executable and of its unit. */
  name: string;
  description: string;
  script: string;
}

/** A `pgrep -f` pattern for the brick in `$brick`. It is anchored so that it does not match another guard's pgrep. */
export const brickProcess = '"^[^ ]*glusterfsd .*--brick-name $brick "';

export const guardPath = ({ name }: Guard): string => `/usr/local/sbin/${name}`;

export const guardUnitPath = ({ name }: Guard): string => `/etc/systemd/system/${name}.service`;

/** Runs a guard as often as GlusterFS checks the free space. A timer would log every run. */
export function guardUnit(guard: Guard, args: readonly string[]): string {
  return `[Unit]
Description=${guard.description}
After=glusterd.service
PartOf=glusterd.service

[Service]
ExecStart=/bin/sh -c 'while sleep 5; do ${guardPath(guard)} ${args.join(" ")}; done'
Restart=always

[Install]
WantedBy=glusterd.service
`;
}

/** Shell commands that uninstall guards, if they are installed. */
export function removeGuards(...guards: readonly Guard[]): string {
  const remove = (guard: Guard) => `systemctl disable --quiet --now ${guard.name}.service 2>/dev/null || true
rm -f ${guardUnitPath(guard)} ${guardPath(guard)}`;
  return guards.map(remove).join("\n");
}
