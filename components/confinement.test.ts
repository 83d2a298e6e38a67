import { confinementViolations } from "@drover/lib/framework/confinement";
import { expect, it } from "vitest";
import { confinedParameters } from "./confinement";

it("a Marathon that confines tasks takes what confines Drover's own apps", () => {
  const confinement = { confine_tasks: true, unconfined: [], volume_users: [] };
  expect(confinementViolations("/docker", { parameters: confinedParameters }, confinement)).toEqual([]);
});
