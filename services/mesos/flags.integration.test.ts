import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { beforeAll, expect, it } from "vitest";

let programs: string;
beforeAll(async () => {
  programs = await mesosPrograms();
}, 600_000);

function run(program: string, args: string[], env: Record<string, string> = {}) {
  return spawnSync(join(programs, program), args, { env, encoding: "utf8", timeout: 30_000 });
}

it("--version and --help print and exit", () => {
  expect(run("mesos-agent", ["--version"]).stdout).toBe("mesos 1.11.0\n");
  const { status, stdout } = run("mesos-master", ["--help"]);
  expect(status).toBe(0);
  expect(stdout).toContain("--max_agent_ping_timeouts=VALUE");
});

it.each([
  ["mesos-master", ["--role_sorter=random"], {}, "--role_sorter=random is not supported"],
  ["mesos-master", ["--typo=1"], {}, "unknown flag 'typo'"],
  ["mesos-master", [], { MESOS_ALLOCATOR: "mine" }, "--allocator=mine is not supported"],
  ["mesos-master", [], { LIBPROCESS_SSL_ENABLED: "true" }, "terminate TLS at its load balancer"],
  ["mesos-master", ["--zk=zk://127.0.0.1:1/mesos", "--work_dir=/tmp"], {}, "--quorum is required"],
  ["mesos-agent", ["--work_dir=/tmp", "--jwt_secret_key=/dev/null"], {}, "--jwt_secret_key"],
  ["mesos-agent", ["--work_dir=/tmp"], {}, "--master is required"],
])("%s %j %j is rejected with advice", (program, args, env, message) => {
  const { status, stderr } = run(program, args, env);
  expect(status).toBe(1);
  expect(stderr).toContain(message);
});
