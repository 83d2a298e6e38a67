import { afterAll, beforeAll, expect, it } from "vitest";
import { SshConnection } from "../../../operations/ssh/connection";
import { generateKeyPair } from "../../../operations/ssh/key-pair";
import { registryAuthorityFile } from "../../../templates/cloud-init/app-registry";
import { awaitSecrets } from "../../../templates/cloud-init/secret-files";
import { Machines } from "../test/machines";
import { type MachineFilesInputs, machineFiles } from "./machine-files";
import { machineTrust } from "./machine-trust";

const number = 0;
const path = "/etc/drover/reader/secret";
let machines: Machines;

const reader = { name: "reader", units: ["reader.service"] };

/** Reads its secret once at start, as services do, and is never restarted on failure. */
const unit = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c "cat ${path} >> /run/seen"
`;

beforeAll(async () => {
  machines = await Machines.make("secrets");
  await machines.boot(number, { files: awaitSecrets([reader]), units: { "reader.service": unit } });
}, 300_000);
afterAll(() => machines?.remove());

it("a unit waits for its root-only secret, and restarts only when the secret changes", async () => {
  const inputs = (content: string, other: string): MachineFilesInputs => ({
    machine: machines.target(number),
    machineId: "m0",
    secrets: [
      { ...reader, files: { [path]: content } },
      { name: "other", units: [], files: { "/etc/drover/other": other } },
    ],
    bootLog: "",
    timeoutSeconds: 120,
  });
  const until = (state: string) =>
    machines.run(number, `until [ "$(systemctl is-active reader)" = ${state} ]; do sleep 0.1; done`);
  const first = inputs("it's $one, ", "a");
  await until("activating");
  await machineFiles.create(first, () => {});
  await until("active");
  await machineFiles.update(first, inputs("two, ", "a"), () => {});
  await machineFiles.update(first, inputs("two, ", "b"), () => {});
  const seen = await machines.run(number, `cat /run/seen /etc/drover/other; stat -c ' %a %U' ${path}`);
  expect(seen).toBe("it's $one, two, b 600 root");
}, 180_000);

it("a running machine trusts both keys, and then only the new one", async () => {
  const old = machines.target(number);
  const key = generateKeyPair();
  const fresh = { ...old, privateKey: key.private };
  const trust = (machine: typeof old, authorizedKeys: string) =>
    machineTrust.create({ machine, authorizedKeys, authorities: "new", bootLog: "", timeoutSeconds: 60 }, () => {});
  await trust(old, `${key.public}\n${await machines.run(number, "cat ~drover/.ssh/authorized_keys")}`);
  (await SshConnection.connect(old)).close();
  await machines.run(number, `install -D /dev/null ${registryAuthorityFile}`);
  await trust(fresh, key.public);
  await expect(SshConnection.connect(old)).rejects.toThrow("authentication methods failed");
  (await SshConnection.connect(fresh)).close();
  expect(await machines.run(number, `cat ${registryAuthorityFile}`)).toBe("new");
}, 180_000);
