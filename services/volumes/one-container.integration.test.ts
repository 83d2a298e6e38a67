import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolumeSlaves } from "./test/slaves";
import type { TestSlave } from "./test/test-slave";

/** Also how long a second container waits before it is rejected. */
const graceSeconds = 8;
const timeoutMs = 60_000;
const run = "docker run --network=none";
const sleeper = "box:1 /bin/busybox sleep 600";

let all: VolumeSlaves;
let slave: TestSlave;

beforeAll(async () => {
  all = await VolumeSlaves.start(["slave-000"], graceSeconds);
  slave = all.first;
}, 600_000);
afterAll(() => all?.remove());

async function running(label: string): Promise<string[]> {
  return (await slave.sh(`docker ps --filter=label=${label} --format '{{.Names}}'`)).split("\n").filter(Boolean);
}

it("containers that start at the same time never run together", async () => {
  await slave.sh("docker volume create -d rexray race");
  const script = "/bin/busybox mkdir /data/lock && sleep 1 && /bin/busybox rmdir /data/lock || echo overlap";
  const attempts = await Promise.allSettled([1, 2, 3].map(() => slave.run("race", script, "--rm")));
  const outputs = attempts.flatMap((attempt) => (attempt.status === "fulfilled" ? attempt.value : []));
  expect(new Set(outputs)).toEqual(new Set([""]));
  for (const attempt of attempts) {
    if (attempt.status === "rejected")
      expect(attempt.reason.message).toMatch(/cannot mount volume race: .* is using it/);
  }
});

// These tests mostly wait, and each has its own volume.
describe.concurrent("with a restarted driver", () => {
  beforeAll(async () => {
    await slave.run("db", "echo kept >/data/file; sleep 600", "-d", "--name=first", "--label=db");
    await slave.signalDriver();
    await slave.startDriver();
  });

  it("a second container is rejected under either driver name and spelling", async () => {
    const attempts = await Promise.allSettled([
      slave.sh(`${run} -d --label=db -v db:/data ${sleeper}`),
      slave.sh(`${run} -d --label=db --volume-driver=drover -v DB:/data:ro ${sleeper}`),
      slave.sh(`${run} -d --label=db --volumes-from=first ${sleeper}`),
    ]);
    for (const attempt of attempts) {
      const message = expect.stringContaining("cannot mount volume db: container first is using it");
      expect(attempt).toMatchObject({ status: "rejected", reason: { message } });
    }
    expect(await running("db")).toEqual(["first"]);
    expect(await slave.sh("docker cp first:/data/file - | tar -xO")).toBe("kept");
  });

  it("one container can mount a volume twice, be copied from, be entered and be restarted", async () => {
    await slave.run(
      "twice",
      "echo same >/data/file; sleep 600",
      "-d",
      "--name=only",
      "--label=twice",
      "--volume=twice:/again",
    );
    await waitFor("the file at the second path", () => slave.sh("docker exec only busybox cat /again/file"), timeoutMs);
    expect(await slave.sh("docker cp only:/again/file - | tar -xO")).toBe("same");
    await slave.sh("docker restart -t 0 only");
    expect(await running("twice")).toEqual(["only"]);
    await slave.sh("docker kill only");
    await slave.released("twice");
  });

  it("a mount whose Unmount never comes blocks neither the next container nor other slaves", async () => {
    await slave.run("orphan", "sleep 600", "-d", "--name=dead");
    await slave.call("VolumeDriver.Mount", { Name: "orphan", ID: "unanswered" });
    await slave.sh("docker kill dead");
    await slave.call("VolumeDriver.Mount", { Name: "orphan", ID: "never-unmounted" });
    await slave.run("orphan", "sleep 600", "-d", "--name=next");
    // Any Unmount call makes the driver notice the running container. One that it never saw holds the volume for 2 minutes.
    await slave.call("VolumeDriver.Unmount", { Name: "orphan", ID: "unknown" });
    await slave.sh("docker kill next");
    await slave.released("orphan");
  });

  it("a volume that is grown from outside the slave grows under its running container", async () => {
    await slave.control("store make growing size=1 fs=xfs");
    await slave.run("growing", "sleep 600", "-d", "--name=user");
    await slave.control("store make growing size=3 fs=xfs");
    const sizeMb = async () => Number(await slave.sh("docker exec user busybox df -m /data | awk 'END { print $2 }'"));
    await waitFor("the larger file system", async () => (await sizeMb()) > 2900, 60_000, 500);
  });
});
