import { isDeepStrictEqual } from "node:util";
import { plain } from "../server/values";

/** The inputs of a scale set that decide whether its members stay. */
interface ScaleSetInputs {
  sku?: { name?: string; capacity?: number };
  zones?: unknown;
  identity?: unknown;
  virtualMachineProfile?: unknown;
}

const modelOf = ({ sku, zones, identity, virtualMachineProfile }: ScaleSetInputs): unknown[] => [
  sku?.name,
  zones,
  identity,
  virtualMachineProfile,
];

/** Whether an update makes Azure delete members: a lower capacity does, and so does the rolling upgrade to a new model. */
export function deletesMembers(oldInputs: unknown, newInputs: unknown): boolean {
  if (!oldInputs || !newInputs) return true;
  const [before, after] = [plain(oldInputs), plain(newInputs)] as [ScaleSetInputs, ScaleSetInputs];
  const keepsCapacity = Number(after.sku?.capacity) >= Number(before.sku?.capacity);
  return !keepsCapacity || !isDeepStrictEqual(modelOf(before), modelOf(after));
}
