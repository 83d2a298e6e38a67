import { expect, it } from "vitest";
import { build, shipped } from "./program";

const oidc = { issuer: "https://login.example", clientId: "drover", clientSecret: "of-the-client" };

it("the client secret reaches only the core's route controllers, encrypted", async () => {
  const { resources } = await build("ci", { ...shipped("ci"), "drover:oidc": { ...oidc, admins: ["operations"] } });
  const places = [...resources.values()].flatMap(({ name, inputs, secret }) =>
    Object.keys(inputs)
      .filter((key) => JSON.stringify([inputs[key]]).includes(oidc.clientSecret))
      .map((key) => ({ name, isSecret: secret.has(key) })),
  );
  expect(places).toEqual([{ name: "edge-ops100", isSecret: true }]);
});

it("a provider without roles is rejected, without its secret in the message", async () => {
  const message = await build("ci", { ...shipped("ci"), "drover:oidc": oidc }).catch(String);
  expect(message).toContain("drover:oidc.admins");
  expect(message).not.toContain(oidc.clientSecret);
});
