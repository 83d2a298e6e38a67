import type { SlaveRow } from "../../live/rows";
import { linkToMachine } from "../route";

/** Links to a slave's page, or shows `fallback` if the slave is no longer registered. */
export function SlaveLink({ slave, fallback = "–" }: { slave: SlaveRow | undefined; fallback?: string }) {
  return slave ? <a href={linkToMachine(slave.name)}>{slave.name}</a> : fallback;
}
