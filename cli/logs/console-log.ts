import type { LogOptions } from "@drover/lib/marathon/app-log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import type { ClusterApi } from "../cluster/api";

/** The console says something every 10 s. */
const timeoutMs = 30_000;

/** Prints an app's log as the console reads it, for who has no way to the slaves. */
export async function printFromConsole(
  door: ClusterApi,
  id: string,
  { lines, follow }: LogOptions,
  print: (text: string) => void,
) {
  const answer = await door.open("frontDoor", `/api/log${id}?lines=${lines}&follow=${follow}`, { timeoutMs });
  const parser = new ServerSentEventParser();
  for await (const text of answer.setEncoding("utf8")) {
    for (const { data } of parser.push(text)) print(JSON.parse(data));
  }
}
