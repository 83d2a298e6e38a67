import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { takeScalar } from "@drover/lib/mesos/take-resources";
import { isTerminal } from "@drover/lib/mesos/types";
import { docker } from "@drover/lib/test/image";
import { MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { freePort } from "@drover/lib/test/port";
import { TestFramework } from "@drover/lib/test/test-framework";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it, onTestFinished } from "vitest";

it("a task without `disk` fails when its sandbox outgrows the free space, and a neighbour that only holds its files does not", async () => {
  const programs = await mesosPrograms();
  const master = await MesosMaster.start(programs, { MESOS_REGISTRY: "in_memory" });
  onTestFinished(() => void master.end("SIGKILL"));
  const address = `127.0.0.1:${master.port}`;
  // The agent runs in a container, to get a small disk.
  const agent = await docker(
    ...["run", "--detach", "--network=host", "--tmpfs=/agent:size=700m", `--volume=${programs}:/mesos:ro`],
    ...["--env=DROVER_ENFORCE_DISK=true", "debian:bookworm-slim", "/mesos/mesos-agent", `--master=${address}`],
    ...["--ip=127.0.0.1", `--port=${await freePort()}`, "--work_dir=/agent", "--launcher=posix"],
  );
  onTestFinished(async () => void (await docker("rm", "--force", agent)));
  const framework = new TestFramework(createMasterDetector(address), { name: "full-disk" });
  onTestFinished(() => framework.driver.teardown());
  const offer = await waitFor(
    "an offer",
    () => framework.events.flatMap((event) => (event.type === "OFFERS" ? event.offers.offers : []))[0],
    60_000,
  );
  const task = (name: string, first: string, megabytes: number, then: string) => ({
    name,
    task_id: { value: name },
    agent_id: offer.agent_id,
    resources: Object.entries({ cpus: 0.1, mem: 32 }).flatMap(
      ([resource, amount]) => takeScalar(offer.resources, resource, amount)?.taken ?? [],
    ),
    command: { value: `${first}; dd if=/dev/zero of=file bs=1M count=${megabytes}; ${then}` },
  });
  const after = (file: string) => `until [ -e /agent/${file} ]; do sleep 0.1; done`;
  // The holder is larger than the space that stays free. Each pause lets it be measured again.
  const holder = task("holder", "true", 280, `sleep 7; touch /agent/held; ${after("done")}; sleep 7`);
  await framework.driver.accept(
    [offer.id],
    [{ type: "LAUNCH", launch: { task_infos: [holder, task("large", after("held"), 350, "sleep 900")] } }],
  );
  const end = (id: string) => {
    const statuses = () => framework.events.flatMap((event) => (event.type === "UPDATE" ? event.update.status : []));
    const find = () => statuses().find(({ task_id, state }) => task_id.value === id && isTerminal(state));
    return waitFor(`the end of ${id}`, find, 90_000);
  };
  expect(await end("large")).toMatchObject({
    reason: "REASON_CONTAINER_LIMITATION_DISK",
    message: expect.stringMatching(/^Disk usage \(\d+ MB\) exceeds the space left on the slave \(\d+ MB\)$/),
  });
  await docker("exec", agent, "touch", "/agent/done");
  expect(await end("holder")).toMatchObject({ state: "TASK_FINISHED" });
});
