import { sendRequest } from "@drover/lib/http/client";
import type { Config } from "./config";
import type { State } from "./state";

const MAX_REDIRECTS = 3;

/**
 * Reads the leader's state. Tries each master in turn; standbys redirect to the leader.
 * @throws Error with each master's failure if none returns a state with a leader
 */
export async function readState(masters: readonly string[], config: Config, signal: AbortSignal): Promise<State> {
  const reasons: string[] = [];
  for (const master of masters) {
    try {
      const url = `${config.tls ? "https" : "http"}://${master}/master/state`;
      const state = JSON.parse(await get(new URL(url), config, signal, MAX_REDIRECTS)) as State;
      if (!state.leader) throw new Error("its state has no leader");
      return state;
    } catch (error) {
      reasons.push(`${master}: ${(error as Error).message}`);
    }
  }
  throw new Error(masters.length === 0 ? "no master is known" : reasons.join("; "));
}

async function get(url: URL, config: Config, signal: AbortSignal, redirectsLeft: number): Promise<string> {
  const { credentials, tls, stateTimeoutSeconds } = config;
  const auth = credentials && `${credentials.principal}:${credentials.secret}`;
  const timeoutMs = stateTimeoutSeconds * 1000;
  const { status, headers, body } = await sendRequest(url, { auth, ...tls, agent: false, signal, timeoutMs });
  if (status === 200) return body;
  if (status !== 307 || !headers.location || redirectsLeft === 0) throw new Error(`returned ${status}`);
  return get(new URL(headers.location, url), config, signal, redirectsLeft - 1);
}
