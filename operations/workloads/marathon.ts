import { setTimeout as delay } from "node:timers/promises";
import { tunnelRequest } from "@drover/lib/http/tunnel";
import { MarathonClient } from "@drover/lib/marathon/client";
import type { Answer } from "@drover/lib/marathon/connection";
import type { Workplace } from "@drover/lib/marathon/workplace";
import { marathonPort } from "@drover/lib/ports";
import { ClusterLink } from "../ready/link";
import type { SshTarget } from "../ssh/connection";

const electionLimitMs = 30_000;
const pollMs = 250;

/** Asks again while a new leader reads its state, as it does whenever an update has changed the core: it has done nothing then. */
async function pastElection(once: () => Promise<Answer>): Promise<Answer> {
  const end = Date.now() + electionLimitMs;
  for (;;) {
    const answer = await once();
    if (answer.status !== 503 || !answer.body.includes("just been elected") || Date.now() > end) return answer;
    await delay(pollMs);
  }
}

/** Works with the cluster's Marathons through a tunnel. Any of them will do: the others pass on to the leader. */
export async function withMarathon<T>(
  core: readonly SshTarget[],
  work: (workplace: Workplace) => Promise<T>,
): Promise<T> {
  const link = new ClusterLink(core);
  const marathon = new MarathonClient({
    urls: core.map(({ address }) => `http://${address}:${marathonPort}`),
    exchange: ({ hostname, pathname, search }, { method, body, timeoutMs }) =>
      pastElection(() =>
        tunnelRequest(link.dial, hostname, marathonPort, {
          method,
          path: pathname + search,
          body: body === undefined ? undefined : JSON.stringify(body),
          limitMs: timeoutMs,
        }),
      ),
  });
  const machineName = (address: string) => core.find((machine) => machine.address === address)?.hostname ?? address;
  try {
    return await work({ marathon, link, machineName });
  } finally {
    link.close();
  }
}
