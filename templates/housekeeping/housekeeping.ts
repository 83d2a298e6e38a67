import { type RegistryCleanUpSettings, registryProgram } from "@drover/lib/registry-clean-up";
import { markerDirectory } from "../cloud-init/secret-files";
import { type CleanUpArgs, renderCleanUp } from "./clean-up";
import {
  type LogForwarding,
  renderShipperConfig,
  renderShipperInstall,
  shipperFolder,
  shipperUnit,
} from "./log-forwarding";
import { housekeepingFolder, periodicUnits } from "./units";

export interface HousekeepingArgs extends CleanUpArgs {
  role: "core" | "slave";
  journalMb: number;
  sandboxDays: number;
  logForwarding?: LogForwarding | undefined;
  /** Set on core machines, if the cluster has a registry. */
  registry?: { image: string; settings: RegistryCleanUpSettings } | undefined;
}

/** Mesos' default. An agent that has it needs no restart. */
const defaultSandboxDays = 7;

const enabledUnits = ["drover-clean-up.timer", "drover-clean-registry.timer", "drover-log-forwarding.service"];
const units = [...enabledUnits, "drover-clean-up.service", "drover-clean-registry.service"];

const journalFile = "/etc/systemd/journald.conf.d/50-drover.conf";
const sandboxFile = "/etc/systemd/system/mesos-agent.service.d/sandboxes.conf";

/** Listed among the delivered files, so that an existing server deletes them when it leaves the cluster. */
const installedPaths = [
  journalFile,
  sandboxFile,
  ...units.map((unit) => `/etc/systemd/system/${unit}`),
  ...enabledUnits.map(
    (unit) => `/etc/systemd/system/${unit.endsWith(".timer") ? "timers" : "multi-user"}.target.wants/${unit}`,
  ),
];

/** Installs the delivered files, or uninstalls those that are empty. It may run during boot, so it waits for no unit. */
const applyScript = `set -eu
cd ${housekeepingFolder}
place() { if [ -s "$1" ]; then install -D -m 0644 "$1" "$2"; else rm -f "$2"; fi; }
printf '%s\\n' ${installedPaths.join(" ")} | install -D -m 0600 /dev/stdin ${markerDirectory}/housekeeping-installed
enabled=
for unit in ${enabledUnits.join(" ")}; do
  if [ -s $unit ]; then enabled="$enabled $unit"
  elif [ -e /etc/systemd/system/$unit ]; then systemctl disable --quiet --now $unit
  fi
done
[ -s rsyslog.conf ] || rm -rf ${shipperFolder}
for unit in ${units.join(" ")}; do place $unit /etc/systemd/system/$unit; done
place journald.conf ${journalFile}
changed=
[ "$(cat sandboxes.conf)" = "$(cat ${sandboxFile} 2>/dev/null)" ] || changed=mesos-agent.service
place sandboxes.conf ${sandboxFile}
[ -e /etc/systemd/system/mesos-agent.service ] || changed=
systemctl enable --quiet $enabled
systemctl restart --no-block $enabled
systemctl try-restart --no-block systemd-journald.service $changed
`;

/** The command that applies {@link housekeepingFiles}. */
export const applyHousekeeping = `sh ${housekeepingFolder}/apply`;

/** The settings have passwords, so they go through standard input. */
function registryCommand(image: string): string {
  const options = "--rm -i --network=host --user=nobody --cap-drop=ALL --read-only --memory=512m --log-driver=none";
  return `docker run ${options} --entrypoint=node ${image} ${registryProgram} clean-up <${housekeepingFolder}/registry.json`;
}

/**
 * A machine's disk limits and log forwarding, by path. They are delivered to running machines, so a change replaces none.
 * The paths never change: a feature that is off has empty files.
 */
export function housekeepingFiles(args: HousekeepingArgs): Record<string, string> {
  const { role, journalMb, sandboxDays, logForwarding, registry } = args;
  const machine = periodicUnits("Remove unused images and old logs", `sh ${housekeepingFolder}/clean-up`, "1h");
  const images =
    registry && periodicUnits("Delete expired images from the registry", registryCommand(registry.image), "1d");
  const changesSandboxes = role === "slave" && sandboxDays !== defaultSandboxDays;
  const files = {
    apply: applyScript,
    "clean-up": renderCleanUp(args),
    "drover-clean-up.service": machine.service,
    "drover-clean-up.timer": machine.timer,
    "drover-clean-registry.service": images?.service,
    "drover-clean-registry.timer": images?.timer,
    "registry.json": registry && JSON.stringify(registry.settings),
    "journald.conf": `[Journal]\nSystemMaxUse=${journalMb}M\nRuntimeMaxUse=${Math.min(journalMb, 64)}M\n`,
    "sandboxes.conf":
      changesSandboxes && `[Service]\nEnvironment=MESOS_GC_DELAY=${Math.ceil(sandboxDays * 86_400)}secs\n`,
    "drover-log-forwarding.service": logForwarding && shipperUnit,
    "install-rsyslog": logForwarding && renderShipperInstall(logForwarding),
    "rsyslog.conf": logForwarding && renderShipperConfig(logForwarding, role),
    "syslog-ca.pem": logForwarding?.caCertificate,
  };
  return Object.fromEntries(
    Object.entries(files).map(([name, content]) => [`${housekeepingFolder}/${name}`, content || ""]),
  );
}
