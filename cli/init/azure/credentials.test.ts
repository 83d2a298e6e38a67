import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { azureAt, login, principal, tokenRequest } from "../test/azure";
import { type MockResponse, testServer } from "../test/server";
import { openSubscription } from "./credentials";

let folder: string;

// The only `az` that a test can find is the one that it writes.
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "drover-az-"));
  vi.stubEnv("PATH", folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

/** Logs in and sends one request. @returns the token request's form, and that request */
async function logIn(env: NodeJS.ProcessEnv, answers: Record<string, MockResponse> = login) {
  const { url, asked } = await testServer(answers);
  await (await openSubscription(azureAt(url), env)).call("GET", "", "1");
  const form = Object.fromEntries(new URLSearchParams(asked.find(({ method }) => method === "POST")?.body));
  return { form, path: asked.at(-1)?.path, authorization: asked.at(-1)?.headers.authorization };
}

it("logs in with a service principal's secret", async () => {
  expect(await logIn(principal)).toMatchObject({
    form: { grant_type: "client_credentials", client_id: "c1", client_secret: "x&y" },
    path: "/subscriptions/s1?api-version=1",
    authorization: "Bearer token-1",
  });
});

it.each(["ARM_OIDC_TOKEN", "ARM_OIDC_TOKEN_FILE_PATH"])("logs in with the federated token in %s", async (variable) => {
  const file = join(folder, "token");
  writeFileSync(file, "a.b.c\n");
  const value = variable === "ARM_OIDC_TOKEN" ? "a.b.c" : file;
  expect(await logIn({ ...principal, ARM_CLIENT_SECRET: "", ARM_USE_OIDC: "true", [variable]: value })).toMatchObject({
    form: { client_id: "c1", client_assertion: "a.b.c" },
    authorization: "Bearer token-1",
  });
});

it("falls back to the Azure CLI's login and subscription", async () => {
  const token = JSON.stringify({ accessToken: "from-az", expires_on: 4_102_444_800 });
  const script = `#!/bin/sh\ncase $2 in show) echo s2 ;; get-access-token) echo '${token}' ;; esac\n`;
  writeFileSync(join(folder, "az"), script, { mode: 0o755 });
  expect(await logIn({})).toEqual({
    form: {},
    path: "/subscriptions/s2?api-version=1",
    authorization: "Bearer from-az",
  });
});

it.each([{}, { ARM_SUBSCRIPTION_ID: "s1" }])("explains how to log in when there is only %j", async (env) => {
  const message = await logIn(env).catch((error: Error) => error.message);
  expect(message).toMatch(/ARM_CLIENT_SECRET.*az login/s);
  // Role Based Access Control Administrator cannot define a role.
  expect(message).toContain("needs Owner, or Contributor and User Access Administrator");
});

it("quotes Azure's reason for rejecting a secret", async () => {
  const rejection = { status: 401, body: { error: "invalid_client", error_description: "AADSTS7000215: wrong" } };
  await expect(logIn(principal, { ...login, [tokenRequest]: rejection })).rejects.toThrow(
    /^cannot log in to Azure: .*AADSTS7000215: wrong/,
  );
});
