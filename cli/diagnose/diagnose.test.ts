import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { State } from "../pulumi/state";
import { Diagnostics } from "./diagnostics";
import { secretsIn, withoutPrivateFields, withoutSecrets } from "./secrets";

const secret = (value: unknown) => ({ "4dabf18193072939515e22adb298388d": "x", plaintext: JSON.stringify(value) });
const keyLine = "MC4CAQAwBQYDK2VwBCIEIJ1hsZ3v";
const key = `-----BEGIN PRIVATE KEY-----\n${keyLine}\n-----END PRIVATE KEY-----\n`;
const state = {
  deployment: {
    resources: [
      { urn: "u", type: "t", inputs: { username: "administrator" } },
      {
        urn: "v",
        type: "t",
        inputs: {
          login: secret({ user: "administrator", password: 'pass"word' }),
          uploads: [secret([{ content: key }])],
        },
      },
    ],
  },
} as State;

it("finds a state's secrets, except strings that also occur unencrypted", () => {
  expect(secretsIn(state)).toEqual(['pass"word', key, keyLine]);
});

it("decodes stored settings, so that secrets are found without their quotes and JSON stays valid", () => {
  const config = secret({ "drover:cloud": '"docker"', "drover:password": '"swordfish"', other: '"not" "JSON"' });
  const resources = [{ urn: "u", type: "t", inputs: { cloud: "docker", config } }];
  const redact = withoutSecrets(secretsIn({ deployment: { resources } } as State));
  expect(redact('{"docker":"swordfish"}')).toBe('{"docker":"(redacted)"}');
  expect(redact('login swordfish, "not" "JSON"')).toBe("login (redacted), (redacted)");
});

it("redacts a stored setting in JSON that is nested in a JSON log line", () => {
  const resources = [{ urn: "u", type: "t", inputs: { config: secret([JSON.stringify('pass"word')]) } }];
  const redact = withoutSecrets(secretsIn({ deployment: { resources } } as State));
  const line = (password: string) => JSON.stringify({ body: JSON.stringify({ password }) });
  expect(redact(line('pass"word'))).toBe(line("(redacted)"));
});

it("redacts the variables and secrets of apps and jobs", () => {
  const app = {
    id: "/web",
    env: { TOKEN: "t1" },
    labels: { HAPROXY_0_AUTH: "realm:a:b", HAPROXY_0_VHOST: "web" },
    environmentVariables: [{ name: "PGUSER", value: "ann" }],
  };
  expect(JSON.parse(withoutPrivateFields(JSON.stringify([app])))).toEqual([
    {
      id: "/web",
      env: { TOKEN: "(redacted)" },
      labels: { HAPROXY_0_AUTH: "(redacted)", HAPROXY_0_VHOST: "web" },
      environmentVariables: [{ name: "PGUSER", value: "(redacted)" }],
    },
  ]);
});

it("writes an archive without secrets that lists what is missing", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-diagnosis-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const notes = new Diagnostics(withoutSecrets(secretsIn(state)));
  await notes.collect(
    "a/service.log",
    1000,
    async () => `login pass"word\n${JSON.stringify({ p: 'pass"word' })}\n  ${keyLine}`,
  );
  await notes.collect("slow.txt", 10, () => new Promise(() => {}));
  await notes.collect("failed.txt", 1000, () => Promise.reject(new Error('no: pass"word')));
  const file = join(folder, "found.tar.gz");
  await notes.write(file, "found");
  const unpacked = (name: string) => execFileSync("tar", ["-xzOf", file, `found/${name}`], { encoding: "utf8" });
  expect(unpacked("a/service.log")).toBe('login (redacted)\n{"p":"(redacted)"}\n  (redacted)');
  expect(unpacked("missing.txt")).toBe("slow.txt: no response within 0.01 s\nfailed.txt: no: (redacted)\n");
  expect(statSync(file).mode & 0o077).toBe(0);
});
