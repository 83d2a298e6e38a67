import type { Path, Values } from "./values";

/** Secret inputs are secret outputs. So is the container's log, which may reveal them. */
export function outputSecrets(secrets: readonly Path[]): Path[] {
  return secrets.length === 0 ? [] : [...secrets, ["containerLogs"]];
}

/** The secret paths after a refresh. A changed property becomes secret as a whole, because list indices may have shifted. */
export function secretsAfterRead(secrets: readonly Path[], before: Values, after: object): Path[] {
  return secrets.map((path) => {
    const name = String(path[0]);
    return JSON.stringify(before[name]) === JSON.stringify((after as Values)[name]) ? path : [name];
  });
}
