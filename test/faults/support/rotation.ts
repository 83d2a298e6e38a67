import { type Login, registryPushLogin } from "@drover/lib/access";
import { SshConnection } from "@drover/lib/ssh/connection";
import { expect } from "vitest";
import { sshTarget } from "../../../cli/cluster/ssh-targets";
import { outputs } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { appRegistry } from "../../../templates/cloud-init/app-registry";
import { npm, succeeded } from "../../cluster/support/cli";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { until } from "../../cluster/support/until";
import { type FaultCluster, stack } from "./cluster";
import { killAt } from "./kill-at";

const limit = { timeoutSeconds: 900 };
const app = "/v2/apps/sealed-manually?force=true";

/** Tries one generation's password and SSH key against the current cluster. */
async function tryCredentials({ credentials, ssh }: Outputs, now: Outputs) {
  const status = (name: string, path: string, login: Login) =>
    until(name, 60, async () => {
      const frontDoor = new PublicEndpoint({ ...now, credentials: { ...credentials, ...login } });
      const response = await frontDoor.request(name, path, { password: true });
      return [200, 401].includes(response.status) ? response.status : undefined;
    });
  const logins = now.machines.map((machine) =>
    SshConnection.connect(sshTarget(stack, { ...now, ssh }, machine)).then(
      (connection) => {
        connection.close();
        return "accepted";
      },
      ({ message }: Error) => (message.includes("authentication methods failed") ? "rejected" : message),
    ),
  );
  return {
    ssh: [...new Set(await Promise.all(logins))],
    frontDoor: await status("marathon", "/v2/info", credentials),
    registry: await status("docker", "/v2/", registryPushLogin(credentials)),
  };
}

/** Runs a rotation step, and switches the test's clients to the new credentials. */
async function runStep(step: number, cluster: FaultCluster): Promise<Outputs> {
  expect((await succeeded(npm("rotate", [stack], limit))).output).toContain(`step ${step} of 3 is done`);
  const now = await outputs(stack);
  cluster.frontDoor = new PublicEndpoint(now);
  expect(now.machines).toEqual(cluster.outputs.machines);
  expect(await tryCredentials(now, now)).toEqual({ ssh: ["accepted"], frontDoor: 200, registry: 200 });
  // Only a slave that trusts the registry gets as far as "manifest unknown".
  const pull = `docker pull ${appRegistry.host}:${appRegistry.port}/none 2>&1 || true`;
  for (const slave of cluster.names("slave")) {
    await expect.poll(() => cluster.on(slave, pull), { timeout: 60_000 }).toContain("manifest unknown");
  }
  return now;
}

/** Runs a whole rotation, and checks which credentials work after each step. */
export async function rotateAll(cluster: FaultCluster): Promise<void> {
  const seal = () =>
    cluster.frontDoor.marathon<{ source: string }>("/v2/secrets", { method: "POST", body: { value: "v" } });
  const deploy = ({ source }: { source: string }) =>
    cluster.frontDoor.marathon(app, { method: "PUT", body: { cmd: "true", instances: 0, env: { TOKEN: source } } });
  const old = cluster.outputs;
  const oldSeal = await seal();

  await runStep(1, cluster);
  // At this point the state has the new secrets, but the cluster does not.
  await killAt(/identity updated/, stack, ["rotate", stack]);
  expect(await tryCredentials(old, await runStep(2, cluster))).toEqual({
    ssh: ["accepted"],
    frontDoor: 200,
    registry: 401,
  });

  await deploy(oldSeal);

  const now = await runStep(3, cluster);
  expect(await tryCredentials(old, now)).toEqual({ ssh: ["rejected"], frontDoor: 401, registry: 401 });
  expect(now.caCertificate).not.toContain(old.caCertificate);
  await expect(new PublicEndpoint(old).request("marathon", "/ping")).rejects.toThrow(/certificate/);
  await expect(deploy(oldSeal)).rejects.toThrow("returned 422");
  // The running app was resealed, and the file's value still deploys through the command.
  expect(await cluster.frontDoor.marathon(app)).toMatchObject({ app: { env: { TOKEN: (await seal()).source } } });
  const input = JSON.stringify({ id: "sealed-manually", cmd: "true", instances: 0, env: { TOKEN: oldSeal.source } });
  await succeeded(npm("deploy", ["-", "-e", stack], { input }));
  await cluster.frontDoor.marathon(app, { method: "DELETE" });
}
