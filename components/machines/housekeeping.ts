import { registryPushLogin } from "@drover/lib/access";
import { chronosPort, marathonPort } from "@drover/lib/ports";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { imageNamesOf } from "../../stacks/settings/services";
import { applyHousekeeping, type HousekeepingArgs, housekeepingFiles } from "../../templates/housekeeping/housekeeping";
import type { Logins } from "../auth/logins";
import { imageOf } from "../images";
import type { LocalSetUp } from "../local-setup";
import type { MachineSecret } from "./secrets";

const delivery = { name: "housekeeping", units: [], run: applyHousekeeping };

function commonArgs({ retention, logForwarding }: Environment, role: HousekeepingArgs["role"]): HousekeepingArgs {
  return { ...retention, logForwarding, role };
}

/** A slave's disk limits and log forwarding. They name no image, because any change upgrades a scale set. */
export function slaveHousekeeping(environment: Environment): MachineSecret {
  return { ...delivery, files: housekeepingFiles(commonArgs(environment, "slave")) };
}

/** The same for a core machine, which also cleans up the registry unless that is not Drover's. */
export function coreHousekeeping(
  environment: Environment,
  local: LocalSetUp,
  identity: Identity,
  logins: pulumi.Output<Logins> | undefined,
): MachineSecret {
  const { core, retention, appRegistry, images, chronos } = environment;
  const release = imageNamesOf(environment).map((name) => imageOf(name, environment, local));
  const urls = (port: number) => core.map(({ address }) => `http://${address}:${port}`);
  const coreLogin = pulumi.output(logins?.apply((known) => known.of("core")));
  const files = pulumi
    .all([identity.username, identity.password, coreLogin])
    .apply(([username, password, credentials]) => {
      const settings = {
        retention: { days: retention.registryDays, tags: retention.registryTags },
        marathonUrls: urls(marathonPort),
        chronosUrls: chronos.placement === "core" ? urls(chronosPort) : undefined,
        credentials,
        writer: { user: username, password: registryPushLogin({ username, password }).password },
        serviceImages: release,
      };
      const registry =
        appRegistry && !images.registry ? { image: imageOf("registry", environment, local), settings } : undefined;
      return housekeepingFiles({ ...commonArgs(environment, "core"), release, registry });
    });
  return { ...delivery, files };
}
