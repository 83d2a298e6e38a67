import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { empty, putApp, putGroup } from "@drover/lib/marathon/dry-run";
import { confinementProblems } from "@drover/lib/marathon/model/confinement";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { stackEnvironment } from "../cli/pulumi/stack";
import { testApp, testName } from "../cli/verify/test-app";
import { checkDefinitions } from "../components/apps/check-definitions";

const pod = "apps/rabbitworker/pod.json";

/** All definitions except the pod, and Chronos's, which the Pulumi program completes. */
const files = execFileSync("git", ["ls-files", "apps/*/*.json", "apps/*/group.yaml", ":!apps/chronos", `:!${pod}`], {
  encoding: "utf8",
})
  .trim()
  .split("\n");

function declare(definition: string, first = "one", second = first): void {
  const one = { definition, variables: {}, secrets: {}, timeoutSeconds: 60, rollBack: false };
  checkDefinitions({ ...stackEnvironment("workloads"), apps: { [first]: one, [second]: one } });
}

it.each(files)("%s can be declared unchanged", (file) => declare(file));

/** The settings with `drover:internalAuth` and no exceptions. */
const confinement = { confine_tasks: true, unconfined: [], volume_users: [] };

it.each<[string, Record<string, unknown>]>([
  ...files.map((file): [string, Record<string, unknown>] => [file, parse(readFileSync(file, "utf8"), { merge: true })]),
  [
    "the app of `drover verify`",
    { id: testName, ...testApp("a", "haproxy", "verify.example.org", ["block", "shared"]) },
  ],
])("%s uses only its own volumes and needs no host access", (_, definition) => {
  if (definition.name) {
    const defaults = { cpus: 1, mem: 1, disk: 1, user: "root", confinement };
    expect(() => readJob(definition, defaults)).not.toThrow();
  } else {
    const { specs } = (definition.apps ? putGroup : putApp)(empty, definition);
    expect([...specs.values()].flatMap((spec) => confinementProblems(spec, confinement))).toEqual([]);
  }
});

it("rejects a file that is not a definition, naming the key, file and path", () => {
  expect(() => declare("package.json")).toThrow(
    'drover:apps.one.definition: "package.json" is invalid; package.json:1: expected',
  );
});

it.each(["apps/demo-nginx/app.json", "apps/kafka/group.json", "apps/chronos-jobs/nightly-script.json"])(
  "rejects %s under two keys",
  (file) => expect(() => declare(file, "one", "two")).toThrow("is already declared by drover:apps.one"),
);

it("the pod is valid for Marathon, and declaring it points to /v2/pods", () => {
  expect(putGroup(empty, { pods: [JSON.parse(readFileSync(pod, "utf8"))] }).specs.size).toBe(1);
  expect(() => declare(pod)).toThrow("/v2/pods");
});
