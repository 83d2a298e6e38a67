const { Scheduler, Mesos } = require("mesos-framework");

// Launches tasks and prints their events. Usage: `node run.js <tasks> <command> <host> <port> <zookeeper>`. The library
// stores the framework id and tasks in ZooKeeper, and expects a supervisor to restart it after losing its master, so
// this exits when the stream ends.
const [tasks, command, masterUrl, port, zkUrl] = process.argv.slice(2);
const { CommandInfo, Environment } = Mesos.getMesos();
const log = (...words) => process.stdout.write(`${words.join(" ")}\n`);

const scheduler = new Scheduler({
  masterUrl,
  port,
  frameworkName: "npm-client",
  useZk: true,
  zkUrl,
  // The real heartbeat comes every 15 s.
  masterConnectionTimeout: 20,
  exponentialBackoffMaximum: 2,
  logging: { level: "error" },
  tasks: {
    work: {
      instances: Number(tasks),
      commandInfo: new CommandInfo(null, new Environment([]), true, command, null, null),
      resources: { cpus: 0.1, mem: 32, ports: 0, disk: 0 },
    },
  },
});
const fail = (reason) => {
  log("ERROR", reason);
  process.exit(1);
};
scheduler.on("ready", () => scheduler.subscribe());
scheduler.on("sent_subscribe", () => scheduler.httpRequest.once("close", () => fail("the stream has ended")));
scheduler.on("subscribed", ({ frameworkId }) => log("SUBSCRIBED", frameworkId));
scheduler.on("update", ({ status }) => log(status.task_id.value, status.state));
scheduler.on("error", (error) => fail(error.message));
