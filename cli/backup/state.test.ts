import { rmSync } from "node:fs";
import { readStateCopy } from "@drover/lib/backup/state-copy";
import { afterEach, expect, it, vi } from "vitest";
import { replaceFile } from "../host/files";
import { root } from "../host/paths";
import { exportState } from "../pulumi/deployment";
import { configFile } from "../pulumi/stack";
import { collectState } from "./state";

vi.mock("@drover/lib/roots", async (original) => {
  const { tmpdir } = await import("node:os");
  return { ...(await original<object>()), projectRoot: `${tmpdir()}/drover-state-${crypto.randomUUID()}` };
});
vi.mock("@drover/lib/backup/state-copy");
vi.mock("../pulumi/deployment", async (original) => ({ ...(await original<object>()), exportState: vi.fn() }));
afterEach(() => rmSync(root, { recursive: true }));

const fileAt = (step: number) => `config:\n  drover:cloud: docker\n  drover:rotation: "${step}"\n`;

it.each([
  [1, "the cluster's copy"],
  [3, fileAt(3)],
])("with step 3 of a rotation in the state and step %d in the file, a backup gets %j", async (step, expected) => {
  const identity = {
    urn: "identity",
    type: "drover:index:Identity",
    inputs: { rotation: 3 },
    outputs: { rotation: 3 },
  };
  vi.mocked(exportState).mockResolvedValue({ deployment: { resources: [identity] } });
  const copy = { savedAt: "", environmentFile: "the cluster's copy", deployment: "{}", knownHosts: "" };
  vi.mocked(readStateCopy).mockResolvedValue(copy);
  replaceFile(configFile("shop"), fileAt(step));
  expect(await collectState("shop", [])).toMatchObject({
    environmentFile: expected,
    deployment: expect.stringContaining("Identity"),
  });
});
