// Tests an app's lifecycle with marathon-node. Takes Marathon's URL, and exits 0 on success.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const marathon = require("marathon-node")(process.argv[2]);

const id = "/node/app";
const sleeper = { cmd: "sleep 1000", cpus: 0.05, mem: 32 };
const stream = marathon.events.createEventSource({ eventType: ["deployment_success", "status_update_event"] });
const succeeded = new Set();
stream.on("deployment_success", ({ data }) => succeeded.add(JSON.parse(data).id));

async function deployed({ deploymentId }) {
  while (!succeeded.has(deploymentId)) await once(stream, "deployment_success");
}

async function running() {
  const { tasks } = await marathon.apps.getTasks(id);
  return tasks.filter(({ state }) => state === "TASK_RUNNING").map((task) => task.id);
}

async function replacesAll(change) {
  const before = await running();
  await deployed(await change());
  assert.equal((await running()).filter((task) => !before.includes(task)).length, before.length);
}

async function lifecycle() {
  await once(stream, "open");
  assert.equal(await marathon.misc.ping(), "pong");
  assert.equal((await marathon.info.get()).leader, (await marathon.leader.get()).leader);

  const created = await marathon.apps.create({ id, ...sleeper, labels: { owner: "node" } });
  await deployed({ deploymentId: created.deployments[0].id });
  await assert.rejects(marathon.apps.create({ id, ...sleeper }), { statusCode: 409 });
  assert.equal((await marathon.apps.getList({ label: "owner==node" })).apps.length, 1);
  await deployed(await marathon.apps.update(id, { instances: 3 }));
  await replacesAll(() => marathon.apps.update(id, { env: { NEW: "1" } }));
  await replacesAll(() => marathon.apps.restart(id));

  const [victim, ...others] = await running();
  const nextUpdate = once(stream, "status_update_event");
  await deployed(await marathon.apps.killTask(id, victim, true));
  const { taskId, taskStatus } = JSON.parse((await nextUpdate)[0].data);
  assert.deepEqual([taskId, taskStatus, await running()], [victim, "TASK_KILLING", others]);

  const stuck = await marathon.apps.update(id, { cpus: 10_000 });
  await deployed(await marathon.deployments.destroy(stuck.deploymentId));
  assert.equal((await marathon.apps.getOne(id)).app.cpus, sleeper.cpus);

  await deployed(await marathon.groups.create({ id: "/node/group", apps: [{ id: "one", ...sleeper }] }));
  assert.equal((await marathon.groups.getOne("/node/group")).apps[0].id, "/node/group/one");
  await deployed(await marathon.groups.destroy("/node/group"));
  await deployed(await marathon.apps.destroy(id));
  await assert.rejects(marathon.apps.getOne(id), { statusCode: 404 });
  stream.close();
  process.stdout.write("done");
}

void lifecycle();
