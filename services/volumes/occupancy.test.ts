import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { ActiveContainer } from "./docker-engine";
import { Occupancy } from "./occupancy";

const starting = (name: string): ActiveContainer => ({ name, running: false, locked: true });
const running: ActiveContainer = { name: "a", running: true, locked: false };
const copiedFrom: ActiveContainer = { ...running, locked: true };

let processes: number[];
let containers: ActiveContainer[] | Error;
let occupancy: Occupancy;

beforeEach(() => {
  vi.useFakeTimers();
  processes = [];
  containers = [];
  occupancy = new Occupancy({
    volume: "v",
    processes: async () => processes,
    containers: () => (containers instanceof Error ? Promise.reject(containers) : Promise.resolve(containers)),
  });
});
afterEach(() => vi.useRealTimers());

it.each<[string, number[], ActiveContainer[] | Error, string | undefined]>([
  ["a second path of the starting container", [], [starting("a")], undefined],
  ["docker cp on the running container", [7], [copiedFrom], undefined],
  ["the creation of a container after the first one failed to start", [], [], undefined],
  ["another container while the first is starting", [], [starting("a"), starting("b")], "a and b are starting"],
  ["another container while the first is running", [7], [running, starting("b")], "container a is using it"],
  ["another container during docker cp", [7], [copiedFrom, starting("b")], "container a is using it"],
  ["the creation of a container while the first is running", [7], [running], "container a is using it"],
  ["a container while processes unknown to Docker use the data", [7], [starting("b")], "process 7 is using it"],
  ["anyone while Docker does not answer", [], new Error("timeout"), "Docker cannot tell"],
])("decides on a Mount call for %s", async (_what, pids, active, conflict) => {
  occupancy.grant("1");
  [processes, containers] = [pids, active];
  expect(await occupancy.conflict()).toEqual(conflict && expect.stringContaining(conflict));
});

it("a free volume is granted without Docker, whose API is down while it restarts containers", async () => {
  containers = new Error("timeout");
  expect(await occupancy.conflict()).toBeUndefined();
});

it("the Unmount of docker cp does not end its container's mount, which has the same id", async () => {
  occupancy.grant("1");
  occupancy.grant("1");
  occupancy.release("1");
  expect(await occupancy.isVacant()).toBe(false);
  occupancy.release("1");
  expect(await occupancy.isVacant()).toBe(true);
});

it("a volume is vacant once its container has exited without an Unmount call", async () => {
  occupancy.grant("1");
  processes = [7];
  expect(await occupancy.isVacant()).toBe(false);
  processes = [];
  expect(await occupancy.isVacant()).toBe(true);
});

it("a mount whose container never ran expires, but not while that container is starting", async () => {
  occupancy.grant("1");
  expect(await occupancy.isVacant()).toBe(false);
  vi.advanceTimersByTime(600_000);
  containers = [starting("a")];
  expect(await occupancy.isVacant()).toBe(false);
  containers = [];
  expect(await occupancy.isVacant()).toBe(true);
});

it("a restarted driver protects a container that was starting", async () => {
  occupancy.inherit();
  containers = [starting("a"), starting("b")];
  expect(await occupancy.conflict()).toContain("a and b are starting");
  expect(await occupancy.isVacant()).toBe(false);
});
