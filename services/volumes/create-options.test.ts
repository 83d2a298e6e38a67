import { expect, it } from "vitest";
import { parseCreateOptions } from "./create-options";
import { canonicalName } from "./volume-name";

it.each([
  "",
  "..",
  "a..b",
  "../etc",
  "a/b",
  "-a",
  ".a",
  "a.",
  "a b",
  "a;reboot",
  "$(id)",
  "`id`",
  "a\n",
  "ä",
  "a".repeat(300),
  7,
  undefined,
])("rejects the name %j and quotes it", (name) => {
  expect(() => canonicalName(name)).toThrow(
    `volume name ${JSON.stringify(name)?.slice(0, 80) ?? "nothing"} is invalid: use letters`,
  );
});

it("volume names are case-insensitive", () => {
  expect(canonicalName("PgData-1.main_2")).toBe("pgdata-1.main_2");
});

it.each([
  [{ size: "0" }, 'size "0" is invalid: use whole GB from 1 to 65536'],
  [{ size: "-1" }, 'size "-1" is invalid'],
  [{ size: "99999999999999999999" }, 'size "99999999999999999999" is invalid'],
  [{ size: "65537" }, 'size "65537" is invalid'],
  [{ size: "1.5" }, 'size "1.5" is invalid'],
  [{ size: "" }, 'size "" is invalid'],
  [{ fs: "btrfs" }, 'fs "btrfs" is invalid: use one of ext4, xfs'],
  [{ type: "a;b" }, 'type "a;b" is invalid'],
  [{ encrypted: "yes" }, 'encrypted "yes" is invalid'],
  [{ snapshot: "../x" }, 'snapshot "../x" is invalid'],
  [{ sise: "1" }, 'option "sise" is unknown, did you mean size? Known: size, fs, type, encrypted, snapshot'],
  [{ overwriteFs: "true" }, 'option "overwriteFs" is unknown'],
  [{ __proto__x: "1" }, 'option "__proto__x" is unknown'],
  [{ constructor: "1" }, 'option "constructor" is unknown'],
  [{ fs: "xfs", newFsType: "ext4" }, "options fs and newFsType are synonyms: use one"],
  [{ size: 5 }, "option size must be text"],
])("rejects the options %j and names the wrong one", (options, message) => {
  expect(() => parseCreateOptions("v", options, 16)).toThrow(message);
});

it("options have defaults, and REX-Ray's names work", () => {
  expect(parseCreateOptions("v", {}, 16)).toEqual({ name: "v", sizeGb: 16, fs: "ext4", encrypted: false });
  expect(parseCreateOptions("v", { size: "5", volumeType: "ssd", newFsType: "xfs", encrypted: "true" }, 16)).toEqual({
    name: "v",
    sizeGb: 5,
    fs: "xfs",
    type: "ssd",
    encrypted: true,
  });
});
