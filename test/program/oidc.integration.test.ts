import { expect, it } from "vitest";
import { build, machineParts, shipped } from "./program";

const oidc = { issuer: "https://login.example", clientId: "drover", clientSecret: "of-the-client" };

it("the client secret reaches only the core's route controllers, encrypted", async () => {
  const built = await build("ci", { ...shipped("ci"), "drover:oidc": { ...oidc, admins: ["operations"] } });
  const places = [...built.resources.values()].flatMap(({ name, inputs, secret }) =>
    Object.keys(inputs)
      .filter((key) => JSON.stringify([inputs[key]]).includes(oidc.clientSecret))
      .map((key) => ({ name, isSecret: secret.has(key) })),
  );
  expect(places).toEqual([{ name: "ops100-config", isSecret: true }]);
  const parts = [...machineParts(built, "ops100").values()].filter((part) =>
    JSON.stringify(part).includes(oidc.clientSecret),
  );
  expect(parts.map(({ name }) => name)).toEqual(["edge-container"]);
});

it("a provider without roles is rejected, without its secret in the message", async () => {
  const message = await build("ci", { ...shipped("ci"), "drover:oidc": oidc }).catch(String);
  expect(message).toContain("drover:oidc.admins");
  expect(message).not.toContain(oidc.clientSecret);
});
