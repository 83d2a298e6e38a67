import type { SlaveRow } from "../../live/rows";
import { linkToSlave } from "../route";

/** Links to a slave's page, or shows `fallback` if the slave is no longer registered. */
export function SlaveLink({ slave, fallback = "–" }: { slave: SlaveRow | undefined; fallback?: string }) {
  return slave ? <a href={linkToSlave(slave.name)}>{slave.name}</a> : fallback;
}
