import { expect, it, vi } from "vitest";
import { up } from "../commands/up";
import { createStack } from "../pulumi/load-stack";
import { setUpImages } from "../setup";
import { publicAzure } from "./azure/credentials";
import { testServer } from "./test/server";

vi.mock("../setup");
vi.mock("../pulumi/load-stack");

it("`up` checks the account of an environment that `init` did not create", async () => {
  const { url } = await testServer({
    "POST /x/oauth2/v2.0/token": { body: { access_token: "token" } },
    "GET /subscriptions/x": { body: { displayName: "Trial", state: "Disabled" } },
  });
  Object.assign(publicAzure, { login: url, management: url });
  for (const name of ["SUBSCRIPTION_ID", "TENANT_ID", "CLIENT_ID", "CLIENT_SECRET"]) vi.stubEnv(`ARM_${name}`, "x");
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);

  await expect(up("azure-test", { check: true })).rejects.toThrow(
    "azure-test would not come up, so nothing was created",
  );
  expect(printed).toHaveBeenCalledWith(expect.stringMatching(/NO +credentials +Trial, Disabled/));
  expect(setUpImages).not.toHaveBeenCalled();
  expect(createStack).not.toHaveBeenCalled();
});
