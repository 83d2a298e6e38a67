import { expect, it } from "vitest";
import { parseVitals, vitalsFindings } from "./vitals";

const reported = (printed: string) =>
  vitalsFindings([{ hostname: "ops100", vitals: parseVitals(printed, 1_000_000, 1_020_000) }]).map(
    ({ text }) => text.split(".")[0],
  );

it("a slow response is not clock skew", () => {
  expect(reported("1019.5\n")).toEqual([]);
  expect(reported("700.0\n")).toEqual(["ops100 is 300 s behind this host"]);
});

it("a disk is full when its free space is low both relatively and absolutely", () => {
  const disks = "900000M 9000M /\n 200M 150M /disk/small\n 1M 0M /proc/acpi\n 30000M 12M /disk/ssd\n";
  expect(reported(`1000\n1M-blocks Avail Mounted on\n${disks}`)).toEqual(["/disk/ssd on ops100 is full (12 MB free)"]);
});
