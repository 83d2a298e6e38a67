import { describe, expect, it } from "vitest";
import { environmentIn } from "../../cli/config/environment";

const sound = `# A comment
config:
  drover:slaves: "3"
  drover:network:
    subnet: 10.80.0.0/24
  drover:blockVolumes:
    db:
      sizeGb: 2
`;

const read = (text: string) => environmentIn("shop", text);
const edited = (from: string, to: string) => sound.replace(from, to);
const withApp = (variables: string) =>
  `${sound}  drover:apps:\n    web:\n      definition: web.json\n      variables:\n        ${variables}\n`;
const savedAs = (text: string, encoding: BufferEncoding) => Buffer.from(text, encoding).toString("utf8");
const aliasBomb = [..."bcdefgh"]
  .map((name, i) => `  x:${name}: &${name} [${`*${"abcdefg"[i]},`.repeat(9)}]\n`)
  .join("");

describe("a damaged file is rejected with its name, the line and the fix", () => {
  it.each([
    [
      "an unindented section",
      edited("  drover:blockVolumes", "drover:blockVolumes"),
      /6: drover:blockVolumes is outside config:.*indent it/,
    ],
    ["an unindented key without a prefix", `${sound}purpose: production\n`, /9: purpose is outside config:/],
    ["Config:", edited("config:", "Config:"), /2: unknown top-level key Config; did you mean config\?/],
    ["no config: line", edited("config:\n", ""), /2: drover:slaves is outside config:/],
    ["a second config:", `${sound}config:\n  drover:dhcp: false\n`, /9: config is already set in line 2; remove/],
    ["a second document", `${sound}---\nconfig: {}\n`, /9: a second YAML document/],
    [
      "drovr:",
      edited("drover:slaves", "drovr:slaves"),
      /3: drovr:slaves has an unknown namespace; did you mean drover:slaves\?/,
    ],
    ["Drover:", edited("drover:slaves", "Drover:slaves"), /3: .*did you mean drover:slaves\?/],
    [
      "docker: for drover:",
      edited("drover:slaves", "docker:slaves"),
      /3: Drover does not read docker:slaves; write drover:slaves/,
    ],
    [
      "a misspelt cloud package",
      `${sound}  azure-nativ:subscriptionId: x\n`,
      /9: .*did you mean azure-native:subscriptionId\?/,
    ],
    ["a dot for the colon", edited("drover:slaves", "drover.slaves"), /unknown key/],
    ["two colons", edited("drover:slaves", "drover::slaves"), /3: drover::slaves is not a key/],
    [
      "an invisible character",
      edited("drover:slaves", "\u200Bdrover:slaves"),
      /3: \\u200bdrover:slaves has an unknown/,
    ],
    ["a duplicate key", `${sound}    db: { sizeGb: 1 }\n`, /9: db is already set in line 7/],
    ["a key with and without prefix", `${sound}  slaves: 4\n`, /9: slaves sets drover:slaves, as line 3 does/],
    [
      "a setting inside another package's map",
      `${sound}  pulumi:tags:\n    a: b\n    drover:dhcp: true\n`,
      /11: drover:dhcp is inside pulumi:tags/,
    ],
    [
      "a setting among an app's variables",
      withApp("drover:purpose: production"),
      /13: drover:purpose is inside drover:apps/,
    ],
    [
      "a section without content",
      edited("    db:\n      sizeGb: 2\n", ""),
      /6: drover:blockVolumes: "" is invalid; it must be a map/,
    ],
    ["a tab as indentation", edited("    db", "\tdb"), /7: invalid YAML .*indent with spaces/],
    ["a missing space", edited(': "3"', ":3"), /3: invalid YAML/],
    ["merge conflict markers", edited("  drover:network", "<<<<<<< HEAD\n  drover:network"), /4: invalid YAML/],
    ["UTF-16", savedAs(`\uFEFF${sound}`, "utf16le"), /1: .*UTF-16.*save it as UTF-8/],
    ["UTF-16 without a byte order mark", savedAs(sound, "utf16le"), /1: .*save it as UTF-8/],
    ["Latin-1", savedAs(`${sound}# Größe\n`, "latin1"), /9: the file is not valid UTF-8/],
    ["CR line ends", sound.replaceAll("\n", "\r"), /1: .*save the file with LF or CRLF/],
    ["a Unicode line separator", `${sound}# note\u2028  drover:dhcp: true\n`, /9: .*line separator/],
    ["a no-break space", edited("sizeGb: 2", "sizeGb:\u00A02"), /8: the line has a no-break space/],
    ["an empty file", "", /1: the file has no drover: settings under config:; restore it/],
    ["only comments", "# nothing\n", /1: the file has no drover: settings/],
    ["only the salt", "encryptionsalt: v1:a\n", /1: the file has no drover: settings/],
    ["an empty config:", "# A comment\nconfig:\n", /2: the file has no drover: settings/],
    ["a list under config:", "config:\n  - drover:slaves: 3\n", /1: the file has no drover: settings/],
    ["a leading zero", edited("sizeGb: 2", "sizeGb: 010"), /8: drover:blockVolumes.db.sizeGb: 010 has a leading zero/],
    ["an unquoted date", withApp("SINCE: 2024-01-31"), /13: .*timestamp.*write "2024-01-31"/],
    ["text that YAML changes", withApp("VERSION: 1.10"), /13: .*VERSION: YAML reads 1.10 as 1.1; write "1.10"/],
    ["more digits than a number holds", withApp("ID: 12345678901234567891"), /13: .*write "12345678901234567891"/],
    ["a key that YAML changes", edited("db:", "1.0:"), /7: .*write "1.0"/],
    ["an unknown tag", withApp("HOME: !env HOME"), /13: the tag !env is not supported/],
    ["an alias without an anchor", edited('"3"', "*n"), /3: \*n has no anchor/],
    ["an alias that contains itself", `${sound}  x:a: &a [*a]\n`, /9: the file expands to more than/],
    ["aliases that multiply", `${sound}  x:a: &a [1]\n${aliasBomb}`, /the file expands to more than/],
    ["an unknown nested key", edited("subnet", "subnt"), /5: drover:network.subnt: unknown key, did you mean subnet\?/],
    ["a missing value", edited("sizeGb: 2", "fs: xfs"), /7: drover:blockVolumes.db.sizeGb is required/],
    ["a word for a boolean", `${sound}  drover:dhcp: maybe\n`, /9: drover:dhcp: "maybe" is invalid/],
    ["a unit after a number", edited("sizeGb: 2", "sizeGb: 2GB"), /8: .*"2GB" is invalid/],
  ])("%s", (_what, text, message) => {
    expect(() => read(text)).toThrow(/^stacks\/Pulumi\.shop\.yaml cannot be used:\n {2}- line \d+: /);
    expect(() => read(text)).toThrow(message);
  });
});

describe("a valid file is read the same", () => {
  it.each([
    ["with a byte order mark and CRLF", `\uFEFF${sound.replaceAll("\n", "\r\n")}`],
    ["between document markers", `---\n${sound}...\n`],
    ["with a trailing ---", `${sound}---\n`],
    ["without a prefix", edited("drover:slaves", "slaves")],
    ["with Pulumi's former key format", edited("drover:slaves", "drover:config:slaves")],
    [
      "with Pulumi's own keys",
      `secretsprovider: passphrase\nencryptedkey: a\nencryptionsalt: v1:a\nenvironment: [base]\n${sound}`,
    ],
    [
      "with other packages' keys",
      `${sound}  pulumi:tags: { a: 01 }\n  openstack:cloud: a\n  azure-native:location: b\n  docker:host: c\n  aws:region: d\n`,
    ],
    ["with a quoted number", edited("sizeGb: 2", 'sizeGb: "2"')],
    ["with a merged anchor", edited("sizeGb: 2", "<<: [&a { sizeGb: 2 }, { sizeGb: 9 }]")],
  ])("%s", (_what, text) => expect(read(text)).toEqual(read(sound)));
});

it("accepts numbers and booleans as strings, and yes or no as booleans", () => {
  const environment = read(
    `${withApp("{ PORT: 8080, DEBUG: true, RATE: 0.5, ANSWER: no }")}  drover:zones: [1, 2, 3]
  drover:frontDoor: { httpPort: "8280", ports: ["10001"] }
  drover:sharedVolume: { enabled: No, tls: "true" }
  drover:internalAuth: yes
`,
  );
  expect(environment).toMatchObject({
    apps: { web: { variables: { PORT: "8080", DEBUG: "true", RATE: "0.5", ANSWER: "no" } } },
    zones: ["1", "2", "3"],
    frontDoor: { httpPort: 8280, ports: [10_001] },
    sharedVolume: { enabled: false, tls: true },
    internalAuth: true,
  });
});
