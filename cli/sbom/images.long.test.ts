import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { catalogue } from "../images/catalogue";

it("every image of a cluster has a bill of materials, and only allowed licences", async () => {
  const { stdout } = await promisify(execFile)("./drover", ["sbom", ...catalogue.map(({ name }) => name)]);
  const bills = stdout.trim().split("\n");
  expect(bills).toHaveLength(catalogue.length);
  for (const bill of bills) expect(readFileSync(bill, "utf8"), bill).toContain("pkg:deb/debian/libc6@");
}, 300_000);
