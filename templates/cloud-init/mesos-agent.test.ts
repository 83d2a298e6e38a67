import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { summarize, unitChanges } from "../../plugins/drover/machine-config/summary";
import { agentOfferScript, mesosAgent } from "./mesos-agent";

const offerScript = (args: string[], env = {}) =>
  spawnSync("sh", ["-c", agentOfferScript, "offer", ...args], { env: { ...process.env, ...env } }).status;

const variablesOf = (offer: string) => {
  const [MESOS_RESOURCES = "", MESOS_ATTRIBUTES = ""] = offer.split(" ");
  return { MESOS_IP: "10.0.0.1", MESOS_RESOURCES, MESOS_ATTRIBUTES };
};

const offer = "cpus:4;mem:2048;ports:[80-80,31000-32000] machine:a;level:5";

it.each([
  ["more CPUs", offer.replace("cpus:4", "cpus:10"), "restart"],
  ["another port", offer.replace("80-80", "80-80,81-81"), "restart"],
  ["another attribute", `${offer};rack:r1`, "restart"],
  ["less memory", offer.replace("2048", "512"), "drain"],
  ["detected CPUs", offer.replace("cpus:4;", ""), "drain"],
  ["a removed port", offer.replace("80-80,", ""), "drain"],
  ["a removed attribute", offer.replace(";level:5", ""), "drain"],
  ["a higher number in an attribute", offer.replace("level:5", "level:6"), "drain"],
])("the machine and the preview agree on what %s needs", (_change, next, method) => {
  expect(offerScript(["keeps", offer, next])).toBe(method === "restart" ? 0 : 1);
  const [before = {}, after = {}] = [offer, next].map((each) =>
    summarize([mesosAgent({ image: "m:1", env: variablesOf(each) })]),
  );
  expect(unitChanges(before, after)).toEqual([{ method, unit: "mesos-agent.service" }]);
});

/** A work folder whose agent has registered with `offer`. */
function registeredAgent() {
  const folder = mkdtempSync(join(tmpdir(), "drover-offer-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const latest = join(folder, "meta", "slaves", "latest");
  const start = (given: string) => {
    expect(offerScript(["reset"], { ...variablesOf(given), MESOS_WORK_DIR: folder })).toBe(0);
    return existsSync(latest) ? "same agent" : "new agent";
  };
  const checkpoint = (given: string) => writeFileSync(join(folder, "meta", "slaves", "S0", "slave.info"), given);
  start(offer);
  mkdirSync(join(folder, "meta", "slaves", "S0"), { recursive: true });
  spawnSync("ln", ["-s", "S0", latest]);
  checkpoint(offer);
  return { start, checkpoint };
}

it("an agent keeps its id when it gains an attribute, and gets a new one when it loses it", () => {
  const { start, checkpoint } = registeredAgent();
  expect(start(offer)).toBe("same agent");
  expect(start(`${offer};rack:r1`)).toBe("same agent");
  checkpoint(`${offer};rack:r1`);
  expect(start(offer)).toBe("new agent");
});

it("an agent keeps its id when a start with a new attribute has failed and is rolled back", () => {
  const { start } = registeredAgent();
  expect([start(`${offer};rack:r1`), start(`${offer};rack:r1`), start(offer)]).toEqual(Array(3).fill("same agent"));
});
