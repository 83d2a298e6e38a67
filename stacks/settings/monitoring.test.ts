import { expect, it } from "vitest";
import { configOf } from "../cluster-resources";
import { environmentOf } from "../environment";

const email = { server: "smtp.example.org:587", from: "drover@example.org", to: ["ops@example.org"] };

function read(settings: Record<string, unknown>) {
  const warnings: string[] = [];
  return { ...environmentOf("test", configOf(settings), { warn: (line) => warnings.push(line) }), warnings };
}

it("monitoring is off unless it is set, also in production", () => {
  expect(read({ purpose: "production" }).monitoring).toBe(false);
  expect(read({ monitoring: true })).toMatchObject({ monitoring: true, warnings: [] });
});

it("warns of receivers that get no alerts", () => {
  expect(read({ alerts: { email } }).warnings).toEqual([expect.stringContaining("drover:monitoring is off")]);
});

it.each([
  ["alerts.webhook", { webhook: "hooks.example.org/s3cret" }],
  ["alerts.email.username", { email: { ...email, password: "s3cret" } }],
  ["alerts.email.server", { email: { ...email, server: "smtp.example.org", username: "u", password: "s3cret" } }],
  ["alerts.email.to.0", { email: { ...email, to: ["{{ .Receiver }}@example.org"] } }],
  ["alerts.diskPercent", { diskPercent: 100 }],
])("rejects an invalid %s without printing a secret", (key, alerts) => {
  expect(() => read({ monitoring: true, alerts })).toThrow(`drover:${key}`);
  expect(() => read({ monitoring: true, alerts })).not.toThrow("s3cret");
});
