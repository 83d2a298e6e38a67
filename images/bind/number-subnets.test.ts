import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

const numbered = (input: string) =>
  execFileSync(join(__dirname, "number-subnets"), { input, encoding: "utf8", stdio: "pipe" });

it("numbers subnets in order, also in shared networks, and nothing else", () => {
  const config = (first: string, second: string) => `{ "Dhcp4": { // "subnet4": [{
    "subnet4": [{${first} "subnet": "a \\" { #", "pools": [{ "id": 7 }] }, { "subnet": "b", "id" : 9 }], /* } */
    "shared-networks": [{ "name": "subnet4", "subnet4": [{${second} "subnet": "c" }] }] } } # {`;
  expect(numbered(config("", ""))).toBe(config('"id": 1,', '"id": 2,'));
});

it("leaves invalid text for Kea to reject", () => {
  expect(numbered("} : ] not JSON {")).toBe("} : ] not JSON {");
});
