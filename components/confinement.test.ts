import { confinementViolations } from "@drover/lib/framework/confinement";
import { expect, it } from "vitest";
import { confinedParameters } from "./confinement";

it("Marathon with confine_tasks accepts the parameters of Drover's own apps", () => {
  const confinement = { confine_tasks: true, unconfined: [], volume_users: [] };
  expect(confinementViolations("/docker", { parameters: confinedParameters }, confinement)).toEqual([]);
});
