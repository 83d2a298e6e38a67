import { slaveConfigPort } from "@drover/lib/ports";
import { bootUnitName } from "../cloud-init/boot";
import { type ConfigPart, configFolder, restart, secretFiles, unitPath } from "./config";
import { adminUser } from "./ssh";

// An update cannot reach a slave that is down, or a scale set's future members. It leaves their configuration on the
// core machines, and slaves fetch it from there. It holds secrets, so both sides authenticate with SSH keys.

/** A private key in PEM, and the public keys that are accepted from the other side. */
export interface ChannelKeys {
  own: string;
  accepted: readonly string[];
}

/** The published configurations on a core machine: `<name>.<serial>.tar`. */
export const publishedFolder = "/disk/ssd/data/slave-config";

/** One file for each slave that has asked, with the name of its configuration and the serial number that it has applied. */
export const reportsFolder = "/run/drover-slave-config";

export const fetchUnit = "drover-fetch-config.service";

const serverFolder = "/etc/drover/slave-config";
const serverScript = "/usr/local/sbin/drover-serve-config";
const serverUnit = "drover-slave-config.service";

/** Answers "config <name> <host> <applied serial> <rejected serial>" with a newer archive, and "image <reference>". */
const serve = `#!/bin/bash
set -euf
read -r request name host applied rejected <<<"$SSH_ORIGINAL_COMMAND"
if [ "$request" = image ] && [[ $name =~ ^drover/[a-z-]+:[0-9a-f]+$ ]]; then exec docker save "$name"; fi
word='[A-Za-z0-9][A-Za-z0-9_-]*'
[[ "$request $name $host $applied $rejected" =~ ^config\\ $word\\ $word\\ [0-9]+\\ [0-9]+$ ]] || exit 2
echo "$name $applied" >${reportsFolder}/"$host"
newest=$(find ${publishedFolder} -name "$name.*.tar" -printf '%f\\n' | cut -d . -f 2 | sort -n | tail -n 1)
[ "\${newest:-0}" -le "$applied" ] || [ "$newest" -le "$rejected" ] || cat ${publishedFolder}/"$name.$newest.tar"
`;

/** An SSH server of its own has a host key that slaves can know in advance, and allows only one command. */
const sshdConfig = `Port ${slaveConfigPort}
AddressFamily inet
HostKey ${serverFolder}/host-key
AuthorizedKeysFile ${serverFolder}/authorized_keys
AuthenticationMethods publickey
AllowUsers ${adminUser}
ForceCommand ${serverScript}
DisableForwarding yes
PermitTTY no
UsePAM no
PidFile none
MaxStartups 100
LogLevel ERROR
`;

const server = `[Unit]
Description=Serve slaves their configuration
After=network.target
StartLimitIntervalSec=0

[Service]
User=${adminUser}
RuntimeDirectory=${reportsFolder.replace("/run/", "")}
RuntimeDirectoryPreserve=restart
ExecStartPre=+/usr/bin/install -d -m 0700 -o ${adminUser} ${publishedFolder}
ExecStart=/usr/sbin/sshd -D -e -f ${serverFolder}/sshd_config
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`;

/** Serves the published configurations on a core machine. */
export function configServer({ own, accepted }: ChannelKeys): ConfigPart {
  const authorized = accepted.map((key) => `restrict ${key}\n`).join("");
  return {
    name: "slave-config",
    files: [
      { path: `${serverFolder}/host-key`, content: own, permissions: "0600", owner: `${adminUser}:${adminUser}` },
      { path: `${serverFolder}/authorized_keys`, content: authorized, onChange: [] },
      { path: `${serverFolder}/sshd_config`, content: sshdConfig },
      { path: serverScript, content: serve, permissions: "0755", onChange: [] },
    ],
    units: { [serverUnit]: server },
    onChange: restart(serverUnit),
    creates: [publishedFolder],
  };
}

const clientFolder = "/etc/drover/fetch-config";
const clientScript = "/usr/local/sbin/drover-fetch-config";

/** All core machines share one host key, under this name. */
const coreAlias = "drover-core";

/** A slave's keys. They are read for each connection. */
export function fetchKeys({ own, accepted }: ChannelKeys): ConfigPart {
  const knownHosts = accepted.map((key) => `${coreAlias} ${key}\n`).join("");
  return {
    name: "fetch-keys",
    files: secretFiles({ [`${clientFolder}/known_hosts`]: knownHosts, [`${clientFolder}/key`]: own }),
  };
}

const sshOptions = [
  `-F none -p ${slaveConfigPort} -l ${adminUser} -i ${clientFolder}/key`,
  ...[
    "BatchMode=yes",
    "IdentitiesOnly=yes",
    "ConnectTimeout=10",
    "ServerAliveInterval=10",
    "StrictHostKeyChecking=yes",
    `HostKeyAlias=${coreAlias}`,
    `UserKnownHostsFile=${clientFolder}/known_hosts`,
    "GlobalKnownHostsFile=/dev/null",
    "UpdateHostKeys=no",
    "LogLevel=QUIET",
  ].map((option) => `-o ${option}`),
].join(" ");

/**
 * Asks each core machine, because one that was down has missed what was published meanwhile. Each also learns what the
 * slave has applied. It fails if none responds.
 */
const fetchScript = (name: string, core: readonly string[]) => `#!/bin/bash
set -eu
at=${configFolder}
systemctl is-active --quiet ${bootUnitName}
install -d -m 0700 $at
status=1
serial() { awk '$1 == "serial" { newest = $2 } END { print newest ? newest : 0 }' "$1" 2>/dev/null || echo 0; }
for core in ${core.join(" ")}; do
  ssh="ssh -n ${sshOptions} $core"
  ask() { $ssh config ${name} "$(hostname -s)" "$(serial $at/current/manifest)" "$(cat $at/rejected 2>/dev/null || echo 0)"; }
  ask >$at/fetched.tar || continue
  status=0
  [ -s $at/fetched.tar ] || continue
  rm -rf $at/fetched
  mkdir $at/fetched
  tar -x -m -f $at/fetched.tar -C $at/fetched
  # An update is applying a newer one.
  [ "$(serial $at/fetched/manifest)" -ge "$(serial $at/undo/manifest)" ] || continue
  DROVER_IMAGE_SOURCE="$ssh image" $at/fetched/configure catch-up 600 || status=1
  ask >/dev/null || true
done
rm -rf $at/fetched $at/fetched.tar
[ -e $at/current ] && exit $status
`;

const fetcher = `[Unit]
Description=Fetch this slave's configuration when it is behind
After=${bootUnitName} network-online.target

[Service]
ExecStart=/bin/sh -c 'while true; do if ${clientScript}; then sleep 60; else sleep 5; fi; done'
Restart=always

[Install]
WantedBy=multi-user.target
`;

/**
 * Makes a slave fetch its configuration at boot and every minute.
 * @param name under which it is published
 * @param core the addresses of core machines
 */
export function configFetcher(name: string, core: readonly string[]): ConfigPart {
  return {
    name: "fetch-config",
    files: [{ path: clientScript, content: fetchScript(name, core), permissions: "0755" }],
    units: { [fetchUnit]: fetcher },
    // The unit may be the one that applies the change.
    onChange: [],
  };
}

/**
 * Delays the boot script until the cloud has delivered the keys. It may reboot, which would interrupt the delivery.
 * @param agent the unit that delivers them. After an early reboot it would wait for the boot script.
 */
export function awaitFetchKeys(agent: string): ConfigPart {
  const hasKeys = `[ -s ${clientFolder}/key ]`;
  const content = `[Service]
ExecStartPre=-/bin/sh -c '${hasKeys} || systemctl start --no-block --job-mode=ignore-dependencies ${agent}'
ExecStartPre=/bin/sh -c 'until ${hasKeys}; do sleep 0.5; done'
`;
  return { name: "await-keys", files: [{ path: `${unitPath(bootUnitName)}.d/keys.conf`, content }] };
}

/** The name under which a scale set's configuration is published. No machine has a name with an underscore. */
export const poolConfigName = (pool: string): string => `pool_${pool}`;
