import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Environment } from "../../stacks/environment";
import { environmentIn } from "../config/environment";
import { accounts } from "./clouds";
import { dockerEnvironment } from "./docker-environment";
import { EnvironmentFile } from "./environment-file";
import { findFreeNetwork, networkOf } from "./free-network";
import { promptForMissing, questions, readArgs } from "./questions";
import { renderCost } from "./report";

const shipped = (cloud: string) => readFileSync(`stacks/Pulumi.${cloud}.yaml`, "utf8");
const question = (flag: string) => {
  const found = questions.find((candidate) => candidate.flag === flag);
  if (!found) throw new Error(`there is no question ${flag}`);
  return found;
};

/** A new environment's text with some answers. */
function written(cloud: string, answers: Record<string, string> = {}): string {
  const file = new EnvironmentFile(shipped(cloud), cloud, "prod");
  for (const [flag, answer] of Object.entries(answers)) file.answer(question(flag), answer);
  return file.toString();
}

describe("a new environment's file", () => {
  it.each(["azure", "openstack"])(
    "for %s is one that the program takes, with a comment on every line's key",
    (cloud) => {
      const text = written(cloud);
      expect(environmentIn("prod", text)).toMatchObject({ cloud, name: "prod" });
      const keys = text.match(/^ {2}drover:/gm) ?? [];
      const commented = text.match(/^ {2}#.*\n {2}drover:/gm) ?? [];
      expect(keys.length).toBeGreaterThan(10);
      expect(commented.length).toBeGreaterThanOrEqual(keys.length - 1);
    },
  );

  it("does not default to the shipped Azure region, which is closed to new subscriptions", () => {
    expect(environmentIn("prod", written("azure")).azure?.location).toBe("swedencentral");
  });

  it("changes one line for one changed number", () => {
    const [three, five] = [written("azure", { slaves: "3" }), written("azure", { slaves: "5" })].map((text) =>
      text.split("\n"),
    );
    const differing = three?.flatMap((line, i) => (line === five?.[i] ? [] : [[line, five?.[i]]]));
    expect(differing).toEqual([['  drover:slaves: "3"', '  drover:slaves: "5"']]);
    expect(three).toHaveLength(five?.length ?? 0);
  });

  it("contains the answers", () => {
    const text = written("openstack", {
      "ssh-from": "198.51.100.0/24, 203.0.113.9/32",
      "core-size": "c4",
      budget: "700",
    });
    const { access, machines, policy } = environmentIn("prod", text);
    expect(access.sshFrom).toEqual(["198.51.100.0/24", "203.0.113.9/32"]);
    expect(machines.core.size).toBe("c4");
    expect(policy.monthlyBudget).toBe(700);
  });

  it("omits the cloud if only OS_ variables name it, and spreads the core over the given zones", () => {
    const folder = mkdtempSync(join(tmpdir(), "drover-init-"));
    writeFileSync(join(folder, "clouds.yaml"), "clouds: { unrelated: {} }");
    vi.spyOn(process, "cwd").mockReturnValue(folder);
    vi.stubEnv("OS_AUTH_URL", "https://keystone.example.org");
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
      vi.restoreAllMocks();
      vi.unstubAllEnvs();
    });
    const file = new EnvironmentFile(shipped("openstack"), "openstack", "prod");
    const answers = new Map([
      ["zones", "a,b"],
      ["volume-zones", ""],
    ]);
    for (const [flag, answer] of answers) file.answer(question(flag), answer);
    accounts.openstack?.settle?.(file, answers);
    const { openstack, core } = environmentIn("prod", file.toString());
    expect(openstack).toMatchObject({ zones: ["a", "b"], volumeZones: [] });
    expect(openstack?.cloud).toBeUndefined();
    expect(core.map(({ zone }) => zone)).toEqual(["a", "b", "a"]);
  });

  it("rejects an invalid answer with its key and value", () => {
    expect(() => environmentIn("prod", written("azure", { slaves: "-1" }))).toThrow(
      "drover:slaves: -1 is invalid; it must be 0 or more",
    );
  });
});

describe("the words of the command", () => {
  it("are parsed", () => {
    const asked = readArgs(["--cloud", "openstack", "--name", "prod", "--slaves=4", "--price", "m1.large=40", "--yes"]);
    expect(asked).toMatchObject({
      cloud: "openstack",
      name: "prod",
      prices: { "m1.large": 40 },
      check: true,
      yes: true,
    });
    expect([...asked.given]).toEqual([["slaves", "4"]]);
  });

  it.each([
    [["--cloud", "aws"], "--cloud: aws is invalid; it must be one of docker, azure, openstack"],
    [["--cloud", "azure", "--name", "Prod"], 'the name "Prod" is invalid'],
    [["--cloud", "azure", "--name", "prod", "--image", "x"], "--image is for openstack, not for azure"],
    [["--cloud", "docker", "demo", "--budget", "3"], "--budget is for other clouds, not for docker"],
    [["--cloud", "docker", "demo", "demo2"], "more than one environment is named: demo, demo2"],
    [["--cloud", "azure", "--name", "prod", "--price", "x"], "--price x: it must be <name>=<USD a month>"],
    [["--clod", "azure"], "Unknown option '--clod'. Valid options: --cloud, --name, --domain"],
  ])("%j are refused", (words, message) => {
    expect(() => readArgs(words)).toThrow(message);
  });

  it("are prompted for with a default if missing", async () => {
    const input = new PassThrough();
    const output = new PassThrough().setEncoding("utf8");
    let shown = "";
    output.on("data", (text: string) => {
      shown += text;
    });
    const answers = promptForMissing(
      [question("domain"), question("slaves")],
      ({ flag }) => (flag === "slaves" ? "3" : ""),
      {
        input,
        output,
      },
    );
    input.write("mesos.example.com\n");
    await vi.waitFor(() => expect(shown).toContain("Number of slaves [3]: "), 60_000);
    input.write("\n");
    expect([...(await answers)]).toEqual([["domain", "mesos.example.com"]]);
  });
});

it("a cluster on Docker gets the next free subnet and ports", async () => {
  const { subnet, frontDoor } = environmentIn("local", shipped("local"));
  const used = { subnet, frontDoor, cloud: "docker" } as Environment;
  const networks = [networkOf("10.78.0.1/24"), networkOf("10.79.77.5/17")];
  const place = await findFreeNetwork([used], networks, async (port) => port !== 8543);
  expect(place).toEqual({ subnet: "10.80.0.0/24", httpPort: 8280, httpsPort: 8643 });
  const yaml = await dockerEnvironment("demo", new Map([["slaves", "1"]]));
  const made = environmentIn("demo", yaml);
  expect(made).toMatchObject({ cloud: "docker", domain: "demo.drover.localhost" });
  expect(made.slaves).toHaveLength(1);
  for (const other of ["local", "ci"]) {
    const { subnet, frontDoor } = environmentIn(other, shipped(other));
    expect([made.subnet.cidr, made.frontDoor.httpPort]).not.toContain(subnet.cidr);
    expect([made.frontDoor.httpPort, made.frontDoor.httpsPort]).not.toContain(frontDoor.httpPort);
  }
});

it("the estimated cost has a date, lists unpriced resources, and accepts custom prices", () => {
  const file = new EnvironmentFile(shipped("openstack"), "openstack", "prod");
  file.setPrices({ "m1.xlarge": 100, "m1.large": 50, "volume GB": 0.1 });
  const cost = renderCost(environmentIn("prod", file.toString()));
  expect(cost).toContain(
    "The prices are rough figures of 2026-11, not looked up in a price list. Set your own in drover:policy.prices",
  );
  expect(cost).toContain("    510.80  total\n");
  expect(cost).toContain("Not included (no price): m1.tiny, floating address");
  const azure = renderCost(environmentIn("azure", shipped("azure")));
  expect(azure).toContain("3 x Standard_D4s_v5");
  expect(azure).not.toContain("without a price");
});
