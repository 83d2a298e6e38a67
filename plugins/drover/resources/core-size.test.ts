import { expect, it } from "vitest";
import { coreSize } from "./core-size";

const core = (ids: number[], name = "ops") => ({
  members: ids.map((id) => ({ id, hostname: `${name}${id}`, address: `10.0.0.${id}` })),
});
const refusal = (reason: string) => [{ property: "members", reason: expect.stringContaining(reason) }];

it("allows adding and removing the machines with the highest ids, unless the cloud forbids it", () => {
  const [one, three] = [core([1]), core([1, 2, 3])];
  expect(coreSize.check?.(one, three)).toEqual([]);
  expect(coreSize.check?.(three, one)).toEqual([]);
  expect(coreSize.check?.(three, { ...three, fixedBy: "its load balancer" })).toEqual([]);
  expect(coreSize.check?.(one, { ...three, fixedBy: "its load balancer" })).toEqual(refusal("its load balancer"));
});

it.each([
  ["the first one is removed", core([2]), "ops1"],
  ["one is swapped", core([1, 2, 5]), "ops4"],
  ["one is inserted", core([1, 2, 3, 4, 5]), "ops4"],
  ["all are renamed, which gives them empty disks", core([1, 2, 4], "core"), "ops1"],
])("refused: %s", (_, after, lost) => {
  expect(coreSize.check?.(core([1, 2, 4]), after)).toEqual(refusal(`would replace ${lost}`));
});
