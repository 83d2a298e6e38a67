import { modelOf } from "../clouds";
import { machineOf } from "../model/machine";
import type { ResourceRule } from "../rule";
import { isDataVolume } from "./data-volume";

/** Pulumi deletes a protected resource only after it has been unprotected. */
export const protectedData: ResourceRule = {
  name: "protected-data",
  description: "Production's data volumes are protected from removal, and outlive their machines.",
  level: "mandatory",
  resource(resource, { environment }) {
    const { name, protect } = resource;
    // A block volume can opt out with `protect: false`.
    const isSpare = environment.blockVolumes[name.replace(/^volume-/, "")]?.protect === false;
    if (environment.purpose !== "production" || isSpare) return [];
    if (isDataVolume(resource, environment) && !protect) {
      return [`${name} holds production's data and is not protected: set the option protect`];
    }
    return machineOf(resource, environment)?.role === "core" &&
      (modelOf(resource)?.disksDeletedWithMachine(resource) ?? 0) > 0
      ? [`a data disk of ${name} is deleted when the machine is: declare it as a separate resource, and attach it`]
      : [];
  },
};
