import { expect, it, vi } from "vitest";
import { up } from "../commands/up";
import { createStack } from "../pulumi/load-stack";
import { setUpImages } from "../setup";
import { publicAzure } from "./azure/credentials";
import { azureAt, login, principal } from "./test/azure";
import { testServer } from "./test/server";

vi.mock("../setup");
vi.mock("../pulumi/load-stack");

it("`up` checks the account of an environment that `init` did not create", async () => {
  const { url } = await testServer({
    ...login,
    "GET /subscriptions/s1": { body: { displayName: "Trial", state: "Disabled" } },
  });
  Object.assign(publicAzure, azureAt(url));
  for (const [name, value] of Object.entries(principal)) vi.stubEnv(name, value);
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);

  await expect(up("azure-test", { check: true })).rejects.toThrow(
    "azure-test failed the account checks, so nothing was created",
  );
  expect(printed).toHaveBeenCalledWith(expect.stringMatching(/NO +credentials +Trial, Disabled/));
  expect(setUpImages).not.toHaveBeenCalled();
  expect(createStack).not.toHaveBeenCalled();
});
