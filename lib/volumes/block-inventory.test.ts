import { expect, it } from "vitest";
import { slaveFor } from "./block-inventory";

const slaves = ["az1", "az2"].map((zone, n) => ({ hostname: `slave-00${n}`, address: "", agentId: "", zone }));
const volume = { name: "pgdata", sizeGb: 1, fs: "ext4", encrypted: false };

it.each([
  ["its zone", { zone: "az2" }, "slave-001"],
  ["any zone if no slave is in its own", { zone: "nova" }, "slave-000"],
  ["its holder's zone", { zone: "az2", holder: { slave: "slave-000", since: "" } }, "slave-000"],
])("works on a volume in %s", (_, place, hostname) => {
  expect(slaveFor({ slaves }, { ...volume, ...place }).hostname).toBe(hostname);
});
