import { type Login, registryPushLogin } from "@drover/lib/access";
import { expect } from "vitest";
import { sshTarget } from "../../../cli/cluster/ssh-targets";
import { type Outputs, outputs } from "../../../cli/pulumi/stack";
import { SshConnection } from "../../../operations/ssh/connection";
import { appRegistry } from "../../../templates/cloud-init/app-registry";
import { npm, succeeded } from "../../cluster/support/cli";
import { FrontDoor } from "../../cluster/support/front-door";
import { until } from "../../cluster/support/until";
import { type Cluster, stack } from "./cluster";
import { killedAt } from "./killed";

const limit = { timeoutSeconds: 900 };
const app = "/v2/apps/sealed-by-hand?force=true";

/** What the password and the SSH key of one time get from the cluster as it is now. */
async function answersTo({ credentials, ssh }: Outputs, now: Outputs) {
  const status = (name: string, path: string, login: Login) =>
    until(name, 60, async () => {
      const door = new FrontDoor({ ...now, credentials: { ...credentials, ...login } });
      const answer = await door.request(name, path, { password: true });
      return [200, 401].includes(answer.status) ? answer.status : undefined;
    });
  const logins = now.machines.map((machine) =>
    SshConnection.connect(sshTarget(stack, { ...now, ssh }, machine)).then(
      (connection) => {
        connection.close();
        return "in";
      },
      ({ message }: Error) => (message.includes("authentication methods failed") ? "refused" : message),
    ),
  );
  return {
    ssh: [...new Set(await Promise.all(logins))],
    door: await status("marathon", "/v2/info", credentials),
    registry: await status("docker", "/v2/", registryPushLogin(credentials)),
  };
}

/** Takes a step, and has users do what it tells them to. */
async function take(step: number, cluster: Cluster): Promise<Outputs> {
  expect((await succeeded(npm("rotate", [stack], limit))).output).toContain(`step ${step} of 3 is done`);
  const now = await outputs(stack);
  cluster.door = new FrontDoor(now);
  expect(now.machines).toEqual(cluster.outputs.machines);
  expect(await answersTo(now, now)).toEqual({ ssh: ["in"], door: 200, registry: 200 });
  // Only a slave that trusts the registry hears that it has no such image.
  const pull = `docker pull ${appRegistry.host}:${appRegistry.port}/none 2>&1 || true`;
  for (const slave of cluster.names("slave")) {
    await expect.poll(() => cluster.on(slave, pull), { timeout: 60_000 }).toContain("manifest unknown");
  }
  return now;
}

/** A whole rotation as its users see it: what works, and what is refused, after each step. */
export async function rotateAll(cluster: Cluster): Promise<void> {
  const seal = () => cluster.door.marathon<{ source: string }>("/v2/secrets", { method: "POST", body: { value: "v" } });
  const deploy = ({ source }: { source: string }) =>
    cluster.door.marathon(app, { method: "PUT", body: { cmd: "true", instances: 0, env: { TOKEN: source } } });
  const old = cluster.outputs;
  const oldSeal = await seal();

  await take(1, cluster);
  // The state has its secrets then, and the cluster not yet.
  await killedAt(/identity updated/, stack, ["rotate", stack]);
  expect(await answersTo(old, await take(2, cluster))).toEqual({ ssh: ["in"], door: 200, registry: 401 });

  await deploy(oldSeal);
  expect((await npm("rotate", [stack], limit)).output).toContain("has sealed secrets of /sealed-by-hand");
  await deploy(await seal());

  const now = await take(3, cluster);
  expect(await answersTo(old, now)).toEqual({ ssh: ["refused"], door: 401, registry: 401 });
  expect(now.caCertificate).not.toContain(old.caCertificate);
  await expect(new FrontDoor(old).request("marathon", "/ping")).rejects.toThrow(/certificate/);
  await expect(deploy(oldSeal)).rejects.toThrow("answered 422");
  await cluster.door.marathon(app, { method: "DELETE" });
}
