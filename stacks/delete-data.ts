/** Names data that an update may delete: `volume:postgis`, `app:/db`, `slave:slave-001`, `pool:batch`. */
export type DataName = `${"volume" | "app" | "slave" | "pool" | "disk" | "shared-volume"}:${string}`;

/** The forms of a {@link DataName}, for error messages. */
export const dataNameForms =
  "volume:<name>, app:/<id>, slave:<hostname>, pool:<name>, disk:<core hostname> or shared-volume:<name>";

/** Wildcards are not names: permission is given for one item at a time. */
export function isDataName(text: string): text is DataName {
  return /^((volume|slave|pool|disk|shared-volume):|app:\/)[\w.-][\w./-]*$/.test(text);
}

/** The settings of `drover:policy` that permit data loss. */
export interface DeletePermission {
  readonly deleteData: readonly string[];
  readonly confirmRemoval: boolean;
}

/** Whether the policy permits deleting the named data. `confirmRemoval` covers neither apps nor the shared volume. */
export function allowsDeleting({ deleteData, confirmRemoval }: DeletePermission, name: DataName): boolean {
  return deleteData.includes(name) || (confirmRemoval && /^(volume|disk|slave|pool):/.test(name));
}

/** The last sentence of a refusal: the exact flag and setting that permit the deletion. */
export function howToAllow(stack: string, names: readonly DataName[]): string {
  const flags = names.map((name) => `--delete-data ${name}`).join(" ");
  return `To delete this data, run \`drover up ${stack} ${flags}\`, or add ${names.join(", ")} to drover:policy.deleteData for one update`;
}
