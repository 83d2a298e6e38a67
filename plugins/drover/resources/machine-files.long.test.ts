import { SshConnection } from "@drover/lib/ssh/connection";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type ConfigPart, mountedFolder, secretFiles } from "../../../templates/machine/config";
import { authorizedKeys } from "../../../templates/machine/ssh";
import { Machines } from "../test/machines";

const number = 0;
const path = "/etc/drover/reader/secret";
let machines: Machines;

/** Reads its secret once at start, as services do, and is never restarted on failure. */
const unit = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c "cat ${path} >> /run/seen"

[Install]
WantedBy=multi-user.target
`;

const withSecrets = (content: string, other: string): ConfigPart[] => [
  { name: "reader", files: secretFiles({ [path]: content }), units: { "reader.service": unit } },
  { name: "other", files: secretFiles({ "/etc/drover/other": other }) },
];

beforeAll(async () => {
  machines = await Machines.make("secrets");
  await machines.boot(number, withSecrets("it's $one, ", "a"));
}, 300_000);
afterAll(() => machines?.remove());

it("a unit starts with its root-only secret, and restarts only when the secret changes", async () => {
  await machines.run(number, "until systemctl is-active --quiet reader; do sleep 0.1; done");
  await machines.reconfigure(number, withSecrets("two, ", "a"));
  await machines.reconfigure(number, withSecrets("two, ", "b"));
  const seen = await machines.run(number, `cat /run/seen /etc/drover/other; stat -c ' %a %U' ${path}`);
  expect(seen).toBe("it's $one, two, b 600 root");
}, 180_000);

it("gives a core service its files and root-owned data, and removes obsolete files", async () => {
  const content = "it's $(secret)\n\\n";
  const service = (version: string, owner: string): ConfigPart => ({
    name: "service-container",
    files: [{ path: `${mountedFolder}/${version}/key`, content, permissions: "0600", owner }],
    folders: { "/data": owner },
  });
  await machines.reconfigure(number, [service("former", "0:0")]);
  await machines.run(number, "touch /data/log; ln -s /etc/passwd /data/link");
  await machines.reconfigure(number, [service("new", "7:7")]);
  const show = `cd ${mountedFolder}; stat -c '%n %u %a' . */key /data/log /etc/passwd; ls; cat */key`;
  expect(await machines.run(number, show)).toBe(
    [". 0 700", "new/key 7 600", "/data/log 7 644", "/etc/passwd 0 644", "new", content].join("\n"),
  );
}, 180_000);

it("a running machine trusts both keys, and then only the new one", async () => {
  const old = machines.target(number);
  const key = generateKeyPair();
  const fresh = { ...old, privateKey: key.private };
  const both = `${key.public}\n${await machines.run(number, "cat ~drover/.ssh/authorized_keys")}`;
  await machines.reconfigure(number, [authorizedKeys(both)], old);
  (await SshConnection.connect(old)).close();
  await machines.reconfigure(number, [authorizedKeys(key.public)], fresh);
  await expect(SshConnection.connect(old)).rejects.toThrow("authentication methods failed");
  (await SshConnection.connect(fresh)).close();
}, 180_000);
