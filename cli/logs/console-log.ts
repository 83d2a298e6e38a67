import type { LogOptions } from "@drover/lib/marathon/app-log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import type { ClusterApi } from "../cluster/api";

/** The console sends a keep-alive every 10 s. */
const timeoutMs = 30_000;

/** Prints an app's output through the console, for users without SSH access. */
export async function printFromConsole(
  api: ClusterApi,
  id: string,
  { lines, follow, previous }: LogOptions,
  print: (text: string) => void,
) {
  const answer = await api.open(
    "frontDoor",
    `/api/log${id}?lines=${lines}&follow=${follow}${previous ? "&previous=true" : ""}`,
    { timeoutMs },
  );
  const parser = new ServerSentEventParser();
  for await (const text of answer.setEncoding("utf8")) {
    for (const { data } of parser.push(text)) print(JSON.parse(data));
  }
}
