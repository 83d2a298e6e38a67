import { rmSync, writeFileSync } from "node:fs";
import { execOn } from "@drover/lib/ssh/connection";
import { agentFolder } from "@drover/lib/volumes/copy";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withCluster } from "../../cli/cluster/cluster";
import { findMachine } from "../../cli/cluster/slave";
import { sshTarget } from "../../cli/cluster/ssh-targets";
import { configFile, outputs } from "../../cli/pulumi/stack";
import { pulumi, RunningCommand, run, succeeded } from "../cluster/support/cli";
import { ensure, until } from "../cluster/support/until";
import { killAt } from "../faults/support/kill-at";

// Persistent volumes on real machines with internal authentication. One core machine is the hardest case for an update
// that also replaces it, because no other can serve the drains meanwhile.

const stack = "selftest-moves";
const timeoutSeconds = 900;
const options = { timeoutSeconds, env: { DROVER_ENV: stack } };
const drover = (...args: string[]) => run("./drover", args, options);

const environmentFile = `config:
  drover:cloud: docker
  drover:internalAuth: "true"
  drover:slaves: "2"
  drover:domain: ${stack}.drover.localhost
  drover:core: { ops100: { id: 1 } }
  drover:network: { subnet: 10.68.0.0/24 }
  drover:frontDoor: { httpPort: 8068, httpsPort: 8468 }
  drover:readyTimeoutSeconds: "600"
  drover:sharedVolume: { enabled: false }
`;

const app = {
  id: "/books/ledger",
  role: "books",
  cmd: "[ -e data/token ] || cat /proc/sys/kernel/random/uuid >data/token; exec sleep infinity",
  ...{ cpus: 0.1, mem: 32 },
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
};

/** Waits until the app runs, and all slaves' disks together have one volume. @returns its slave and its content */
function ledger(): Promise<{ slave: string; token: string }> {
  return until("one volume with a running task", 180, () =>
    withCluster(stack, async ({ marathon, outputs: values }) => {
      const listed = await marathon.persistentVolumes();
      ensure(listed?.length === 1 && listed[0]?.status === "in-use", listed);
      const found: { slave: string; token: string }[] = [];
      for (const machine of values.machines.filter(({ role }) => role === "slave")) {
        const command = `sudo sh -c 'cat ${agentFolder}/volumes/roles/books/*/token 2>/dev/null || true'`;
        const tokens = (await execOn(sshTarget(stack, values, machine), command, 30_000)).split("\n").filter(Boolean);
        found.push(...tokens.map((token) => ({ slave: machine.hostname, token })));
      }
      ensure(found.length === 1, found);
      return found[0];
    }),
  );
}

const otherThan = (slave: string) => (slave === "slave-000" ? "slave-001" : "slave-000");
const replaceAll = [
  ...["up", "--yes", "--skip-preview", "--non-interactive", "-s", stack],
  ...["ops100", "slave-000", "slave-001"].flatMap((name) => ["--replace", `**:Container::${name}`]),
];
const instances = async () => (await outputs(stack)).machines.map(({ instance }) => instance);

describe("a persistent volume", { timeout: 2 * timeoutSeconds * 1000 }, () => {
  beforeAll(
    async () => {
      writeFileSync(configFile(stack), environmentFile);
      await succeeded(drover("up", stack));
      await withCluster(stack, ({ marathon }) =>
        marathon.call("POST", "/v2/groups", { body: { id: "/books", apps: [app] } }),
      );
    },
    2 * timeoutSeconds * 1000,
  );
  afterAll(async () => {
    await succeeded(drover("down", stack, "--yes"));
    rmSync(configFile(stack));
  }, timeoutSeconds * 1000);

  it("moves on request, with its owners, links and holes", async () => {
    const { slave, token } = await ledger();
    const values = await outputs(stack);
    const inVolume = (hostname: string, script: string) => {
      const machine = sshTarget(stack, values, findMachine(stack, values, hostname));
      return execOn(machine, `sudo sh -ec 'cd ${agentFolder}/volumes/roles/books/*; ${script}'`, 60_000);
    };
    const list = "ls -ln; du -k sparse; sha256sum rows";
    await inVolume(slave, "head -c 20M /dev/urandom >rows; chown 70:71 rows; ln -s rows link; truncate -s 5G sparse");
    const before = await inVolume(slave, list);
    const { output } = await succeeded(drover("volumes", "move", "books/ledger"));
    expect(output).toContain("the old copy is deleted\n");
    expect(await ledger()).toEqual({ slave: otherThan(slave), token });
    expect(await inVolume(otherThan(slave), list)).toBe(before);
  });

  it("moves when its slave is replaced, also if the command is killed", async () => {
    const { slave, token } = await ledger();
    await killAt(/stopping the task/, stack, ["replace", slave, "-e", stack, "--yes"]);
    await succeeded(drover("up", stack));
    expect(await ledger()).toEqual({ slave: otherThan(slave), token });
  });

  it("survives an update that replaces the core machine and all slaves", async () => {
    const [{ token }, before] = [await ledger(), await instances()];
    await succeeded(pulumi(replaceAll, options));
    expect((await instances()).filter((instance) => before.includes(instance))).toEqual([]);
    expect((await ledger()).token).toBe(token);
  });

  it("survives such an update when it is killed and resumed", async () => {
    const [{ token }, [before]] = [await ledger(), await instances()];
    const update = new RunningCommand("pulumi", replaceAll, options);
    await until("a new core machine", timeoutSeconds, async () => (await instances())[0] !== before || undefined);
    update.kill();
    await update.ended;
    const values = await outputs(stack);
    const core = sshTarget(stack, values, findMachine(stack, values, "ops100"));
    expect(await until("SSH with the new host key", 180, () => execOn(core, "hostname -s", 30_000))).toBe("ops100\n");
    await succeeded(drover("up", stack));
    // Pulumi does not remember `--replace`, so a slave whose drain had begun would stay out of service.
    for (const slave of ["slave-000", "slave-001"]) await succeeded(drover("undrain", slave));
    expect((await ledger()).token).toBe(token);
  });

  it("is kept while its slave is unreachable, and gone from the slave's disk once that is permitted", async () => {
    const { slave, token } = await ledger();
    const { instance } = findMachine(stack, await outputs(stack), slave);
    await succeeded(run("docker", ["exec", instance, "systemctl", "stop", "ssh.socket", "ssh", "mesos-agent"]));
    const refused = await drover("replace", slave, "--yes");
    expect(refused.output).toMatch(/is unreachable.*--delete-data slave:/s);
    expect(refused.code).toBe(2);
    await succeeded(drover("replace", slave, "--yes", "--delete-data", `slave:${slave}`));
    expect((await ledger()).token).not.toBe(token);
  });

  it("is gone from the disk after its slave is replaced with permission to delete it", async () => {
    const { slave, token } = await ledger();
    await succeeded(drover("replace", slave, "--yes", "--delete-data", `slave:${slave}`));
    expect((await ledger()).token).not.toBe(token);
  });

  it("moves when autoscale removes its slave", async () => {
    const { token } = await ledger();
    await succeeded(drover("volumes", "move", "books/ledger", "--to", "slave-001"));
    const { output } = await succeeded(drover("autoscale", "--min=1", "--max=1", "--cool-down=0"));
    expect(output).toContain("slave-001: books/ledger: verifying the copy");
    expect(await ledger()).toEqual({ slave: "slave-000", token });
    await succeeded(drover("autoscale", "--min=2", "--max=2", "--cool-down=0"));
  });

  it("moves when the pool shrinks, and then keeps the last slave", async () => {
    const { token } = await ledger();
    await succeeded(drover("volumes", "move", "books/ledger", "--to", "slave-001"));
    await succeeded(pulumi(["config", "set", "drover:slaves", "1", "-s", stack]));
    expect((await succeeded(drover("up", stack))).output).toMatch(/slave-001: the persistent volumes .* will move/);
    expect(await ledger()).toEqual({ slave: "slave-000", token });
    const { code, output } = await drover("replace", "slave-000", "--yes");
    expect(output).toMatch(/there is no other slave.*--delete-data slave:slave-000/s);
    expect(code).toBe(2);
  });
});
