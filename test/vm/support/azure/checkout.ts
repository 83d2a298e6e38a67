import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { stateDir } from "../../../../cli/host/paths";
import { pluginBinary } from "../../../../cli/steps/cloud-plugin";
import { writePluginScript } from "../../../../cli/steps/plugin-script";
import { peerDependencies } from "../../../../package.json";
import { mockTarget } from "../../../engine/support/project";
import type { Checkout } from "../../../upgrade/support/checkout";
import { addresses, anyRealAddress, realAddresses } from "./addresses";

/** The only differences from the real code besides the addresses: a file, a pattern and its replacement. */
const edits = [
  ["components/clouds/azure/access.ts", /\$\{name\}\.azurecr\.io/, addresses.services],
  // The volume driver's container has no way to get the mock's certificate.
  ["components/clouds/azure/azure.ts", /VOLUMES_AZURE_CLIENT_ID: id/, '$&, NODE_TLS_REJECT_UNAUTHORIZED: "0"'],
  // A member that is a container cannot give the driver these privileges. The test attaches no disk.
  ["stacks/clouds/cloud.ts", /, "--device-cgroup-rule=b \*:\* rwm", "--cap-add=SYS_RESOURCE"/, ""],
] as const;

/**
 * Points a copy of Drover at the mocks. Azure's addresses are constants, also in Microsoft's SDK, so they are replaced
 * in the code. Pulumi's plugin for Azure becomes a mock, and the other providers stay real.
 * @param hook the URL that gets each change of an Azure resource
 */
export async function redirectToMocks(checkout: Checkout, hook: string): Promise<void> {
  const script = `s/${realAddresses.platform}/${addresses.platform}/g; s/${realAddresses.metadata}/${addresses.metadata}/g`;
  const folders =
    "cli components lib operations plugins services stacks templates node_modules/@azure/{identity,msal-*}";
  // sed writes new files, so it does not change the originals of the hard links in node_modules.
  await checkout.run("bash", ["-c", `grep -rlZE '${anyRealAddress}' ${folders} | xargs -0 sed -i '${script}'`]);
  for (const [file, pattern, replacement] of edits) {
    const text = readFileSync(checkout.path(file), "utf8");
    if (!pattern.test(text)) throw new Error(`${file} does not match ${pattern}: update ${__filename}`);
    writeFileSync(checkout.path(file), text.replace(pattern, replacement));
  }

  const mock = checkout.path(".drover/mock/provider");
  await writePluginScript(mock, mockTarget);
  const plugin = pluginBinary({ name: "azure-native", version: peerDependencies["@pulumi/azure-native"] });
  const launcher = `.drover/${relative(stateDir, plugin)}`;
  const variables = `MOCK_PACKAGE=azure-native MOCK_FOLDER='${checkout.path(".drover/mock")}' MOCK_HOOK=${hook}`;
  await checkout.write(launcher, `#!/bin/sh\n${variables} exec node '${mock}' "$@"\n`);
  chmodSync(checkout.path(launcher), 0o755);
}
