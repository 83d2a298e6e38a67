import { expect, it } from "vitest";
import { readSettings } from "./settings";

const minimal = ["--master", "zk://h:2181/mesos"];

it("reads flags from arguments, as upstream's image does, or from variables", () => {
  const args = [...minimal, "--zk_hosts", "a:1,b", "--failure_retry=5", "--mesos_checkpoint", "--hostname", "h"];
  expect(readSettings(args, { PORT0: "4400", PORT1: "4401", LIBPROCESS_IP: "1.2.3.4" })).toMatchObject({
    zk_hosts: ["a:1", "b:2181"],
    failure_retry: 5,
    mesos_checkpoint: true,
    http_port: 4400,
  });
  const variables = { CHRONOS_MASTER: "h:5050", CHRONOS_ZK_HOSTS: "zk://a:1,b:2/dropped", CHRONOS_HTTP_PORT: "1" };
  expect(readSettings([], variables)).toMatchObject({ master: "h:5050", zk_hosts: ["a:1", "b:2"], http_port: 1 });
  expect(readSettings(minimal, {})).toMatchObject({
    zk_path: "/chronos/state",
    http_port: 8080,
    mesos_task_mem: 128,
    reconciliation_interval: 600,
  });
});

it.each([
  [[...minimal, "--zk_hosts", "zk://u:secret@h:1/x"], /zk_auth/],
  [[...minimal, "--slack_url", "http://x"], /slack_url: not supported/],
  [[...minimal, "--mesos_task_cpu", "0"], /greater than 0/],
  [[...minimal, "--falure_retry", "5"], /did you mean CHRONOS_FAILURE_RETRY/],
  [[...minimal, "--mail_server", "smtp.example.com:587"], /mail_server needs mail_from/],
  [[...minimal, "--mail_server", "smtp://u:secret@h"], /must be host:port/],
  [[...minimal, "--http_notification_url", "u:secret@h/hook"], /must be an http/],
  [[...minimal, "x"], /use --flag value/],
  [[], /CHRONOS_MASTER is required/],
])("rejects %j without revealing credentials", (args, message) => {
  const read = () => readSettings(args, {});
  expect(read).toThrow(message);
  expect(read).not.toThrow(/secret/);
});
