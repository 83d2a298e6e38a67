import { type RegistryCleanUpSettings, registryProgram } from "@drover/lib/registry-clean-up";
import { type ConfigPart, restart, secretFiles, unitPath } from "../machine/config";
import { type CleanUpArgs, renderCleanUp } from "./clean-up";
import {
  type LogForwarding,
  renderShipperConfig,
  renderShipperInstall,
  shipperFolder,
  shipperProgram,
  shipperUnit,
} from "./log-forwarding";
import { housekeepingFolder, periodicUnits } from "./units";

/** Files in the housekeeping folder, by name. */
function inFolder(contents: Readonly<Record<string, string>>) {
  return secretFiles(contents).map((file) => ({ ...file, path: `${housekeepingFolder}/${file.path}` }));
}

/** A command that a timer runs. It reads its files at each run, so a change restarts nothing. */
function periodic(name: string, units: ReturnType<typeof periodicUnits>, files: Record<string, string>): ConfigPart {
  return {
    name,
    files: [...inFolder(files), { path: unitPath(`drover-${name}.service`), content: units.service }],
    units: { [`drover-${name}.timer`]: units.timer },
    onChange: [],
  };
}

/** Limits the size of the journal. */
export function journalLimit(megabytes: number): ConfigPart {
  const content = `[Journal]\nSystemMaxUse=${megabytes}M\nRuntimeMaxUse=${Math.min(megabytes, 64)}M\n`;
  return {
    name: "journal",
    files: [{ path: "/etc/systemd/journald.conf.d/50-drover.conf", content }],
    onChange: restart("systemd-journald.service"),
  };
}

/** Removes unused images and old logs every hour. */
export function diskCleanUp(args: CleanUpArgs): ConfigPart {
  const units = periodicUnits("Remove unused images and old logs", `sh ${housekeepingFolder}/clean-up`, "1h");
  return periodic("clean-up", units, { "clean-up": renderCleanUp(args) });
}

/** Deletes expired images from the registry every day. The settings have passwords, so they go through standard input. */
export function registryCleanUp(image: string, settings: RegistryCleanUpSettings): ConfigPart {
  const options = "--rm -i --network=host --user=nobody --cap-drop=ALL --read-only --memory=512m --log-driver=none";
  const command = `docker run ${options} --entrypoint=node ${image} ${registryProgram} clean-up <${housekeepingFolder}/registry.json`;
  const units = periodicUnits("Delete expired images from the registry", command, "1d");
  return periodic("clean-registry", units, { "registry.json": JSON.stringify(settings) });
}

/** Forwards the logs of tasks and services to syslog. */
export function logShipper(settings: LogForwarding, role: "core" | "slave"): ConfigPart {
  return {
    name: "log-forwarding",
    files: inFolder({
      "install-rsyslog": renderShipperInstall(settings),
      "rsyslog.conf": renderShipperConfig(settings, role),
      ...(settings.caCertificate && { "syslog-ca.pem": settings.caCertificate }),
    }),
    units: { "drover-log-forwarding.service": shipperUnit },
    creates: [shipperFolder, shipperProgram],
  };
}
