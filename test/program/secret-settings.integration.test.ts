import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seal } from "@drover/lib/sealed-secret";
import { sealingKeyOf } from "@drover/lib/sealing-key";
import { afterAll, beforeEach, describe, expect, it, vi } from "vitest";
import { stringify } from "yaml";
import { environmentIn } from "../../cli/config/environment";
import { createCertificateAuthority, issueServerCertificate } from "../../plugins/drover/pki/certificates";
import { type MarathonWorkloadInputs, marathonApp } from "../../plugins/drover/resources/marathon-workload";
import { getIn, type Path, setIn } from "../../stacks/file/edit";
import { secretSettings } from "../../stacks/secret-settings";
import { encrypt, newSalt, stateKey } from "../../stacks/state-key";
import { build, secrets, shipped } from "./program";

const folder = mkdtempSync(join(tmpdir(), "drover-secret-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));

const passphrase = "of this test";
const context = { root: folder, variables: { PULUMI_CONFIG_PASSPHRASE: passphrase } };
const encryptionsalt = newSalt(context);
const key = stateKey("test", encryptionsalt, context);
beforeEach(() => void vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", passphrase));

const { serverCertificate, serverKey } = await issueServerCertificate(
  await createCertificateAuthority("test"),
  "example.org",
);
writeFileSync(join(folder, "site.pem"), serverCertificate);
const sshKey = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });

/** An environment with every secret setting. Each value is unique, so that a search finds only that one. */
const config = {
  ...shipped("ci"),
  "drover:monitoring": true,
  "drover:alerts": {
    webhook: "https://hooks.example.org/hush-webhook",
    email: { server: "a.example:25", from: "a@a.example", to: ["b@a.example"], username: "a", password: "hush-mail" },
  },
  "drover:apps": { any: { definition: "apps/demo-nginx/app.json", secrets: { any: "hush-app" } } },
  "drover:backup": {
    repository: "sftp:ada@backup.example.org:/backups",
    password: "hush-backup",
    sshKey,
    sshHostKey: "ssh-ed25519 AAAA",
    variables: { any: "hush-variable" },
  },
  "drover:certificate": { file: join(folder, "site.pem"), key: serverKey },
  "drover:oidc": { issuer: "https://id.example.org", clientId: "a", clientSecret: "hush-oidc", admins: ["ops"] },
  "drover:registry": { server: "r.example.org", username: "ada", password: "hush-registry" },
  "drover:registryLogins": { any: { server: "p.example.org", username: "ada", password: "hush-login" } },
  "drover:sealingKeys": "ab".repeat(32),
};
const plain = stringify({ encryptionsalt, config });

function pathOf(setting: string): Path {
  const [first, ...below] = setting.replaceAll("*", "any").split(".");
  return ["config", `drover:${first}`, ...below];
}

function encrypted(text: string, path: Path): string {
  const value = getIn(text, path);
  return setIn(text, path, { secure: encrypt(typeof value === "string" ? value : JSON.stringify(value), key) });
}

/** The paths of a value and of everything within it. */
function pathsIn(value: unknown, path: Path): Path[] {
  if (typeof value !== "object" || value === null) return [path];
  const keys = Array.isArray(value) ? [...value.keys()] : Object.keys(value);
  return [path, ...keys.flatMap((each) => pathsIn(Reflect.get(value, each), [...path, each]))];
}

it("every setting that the reference calls a secret is listed as one", () => {
  const rows = [...readFileSync("docs/configuration.md", "utf8").matchAll(/^\| `([^`]+)` \| (map)?.*$/gm)];
  const documented = rows
    .filter(([row]) => /--secret|as (a )?secrets?\b/.test(row))
    .map(([, name = "", map]) => name.replaceAll("<name>", "*") + (map ? ".*" : ""));
  expect(documented.sort()).toEqual([...secretSettings].sort());
});

describe.each(secretSettings)("the secret %s", (setting) => {
  const value = String(getIn(plain, pathOf(setting)));

  it("is accepted by commands, also without the passphrase", () => {
    expect(value, "add it to this test's environment").not.toBe("undefined");
    vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", undefined);
    expect(JSON.stringify(environmentIn("ci", encrypted(plain, pathOf(setting))))).toContain('"v1:');
  });

  it("reaches the program's resources in secret inputs only", async () => {
    const text = value.split("\n")[1] ?? value;
    const { resources, settings, outputs } = await built();
    const uses = [...resources.values(), ...settings.values()].flatMap(({ name, inputs, secret }) =>
      Object.entries(inputs)
        .filter(([, input]) => JSON.stringify(input)?.includes(text))
        .map(([input]) => ({ name, input, isSecret: secret.has(input) })),
    );
    expect(uses).not.toEqual([]);
    expect(uses.filter(({ isSecret }) => !isSecret)).toEqual([]);
    expect(JSON.stringify(outputs)).not.toContain(text);
  });
});

let result: ReturnType<typeof build> | undefined;
const built = () => {
  result ??= build("ci", config);
  return result;
};

it("commands read any other setting as if it were not encrypted", () => {
  const urls = {
    "drover:httpProxy": "http://a:b@proxy.example",
    "drover:configRepository": { url: "https://a:b@c.d" },
  };
  const text = stringify({ encryptionsalt, config: { ...config, ...urls } });
  const credentials = secretSettings.map((setting) => pathOf(setting).join("."));
  const paths = pathsIn(getIn(text, ["config"]), ["config"]).filter(
    (path) => !credentials.includes(path.join(".")) && (path.length === 2 || typeof getIn(text, path) !== "object"),
  );
  const expected = environmentIn("ci", text);
  for (const path of paths) expect(environmentIn("ci", encrypted(text, path)), path.join(".")).toEqual(expected);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "another");
  expect(() => environmentIn("ci", encrypted(text, pathOf("httpProxy")))).toThrow(
    /line \d+: drover:httpProxy is encrypted: incorrect passphrase/,
  );
});

it("only the provider gets the kept sealing keys, and seals a declared app's old values with the cluster's key", async () => {
  const old = config["drover:sealingKeys"];
  const { resources, settings } = await built();
  const holders = [...resources.values(), ...settings.values()].filter(({ inputs }) =>
    JSON.stringify(inputs).includes(old),
  );
  expect(holders.map(({ type, name }) => `${type} ${name}`)).toEqual(["drover:index:MarathonApp any"]);
  const inputs = holders[0]?.inputs as unknown as MarathonWorkloadInputs;
  const sealedWith = (key: string) => ({ ...inputs, definition: { ...inputs.definition, env: { A: seal(key, "a") } } });
  expect(marathonApp.changed?.(sealedWith(sealingKeyOf(secrets)), sealedWith(old))).toBe(false);
  expect(marathonApp.changed?.(sealedWith(sealingKeyOf(secrets)), sealedWith("unknown"))).toBe(true);
});
