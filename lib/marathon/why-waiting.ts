import { verdictOf } from "../verdict/verdict";
import type { App, QueueEntry } from "./types";

export { shortMessage } from "../verdict/reasons";
export { currentFailure, currentHistory, upOf } from "./services";

export type MachineName = (address: string) => string;

/** Why an app lacks instances. Empty if nothing blocks them. */
export function whyWaiting(app: App, entry?: QueueEntry): string[] {
  return verdictOf(app, { queue: entry ? [entry] : [] }).reasons.map(({ text }) => text);
}
