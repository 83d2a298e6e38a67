import { type Dial, get } from "@drover/lib/http/ask";
import { mesosMasterPort } from "@drover/lib/ports";
import { logProblem } from "../quorum/obstacles";
import { chronosLeader, type Member, marathonLeader } from "./checks";

const questionLimitMs = 3_000;

async function masterInSync(dial: Dial, member: Member): Promise<void> {
  const problem = await logProblem(dial, member);
  if (problem) throw new Error(problem);
  const { status } = await get(dial, member.address, mesosMasterPort, "/master/redirect", questionLimitMs);
  if (status !== 307) throw new Error(`the Mesos master on ${member.hostname} has no leader: it answers ${status}`);
}

/**
 * By container: what a member must show besides that it answers; each throws what is missing. These are no health
 * commands, since they may need a password, and fail whenever there is an election.
 */
export const inSync: Partial<Record<string, (dial: Dial, member: Member) => Promise<void>>> = {
  "mesos-master": masterInSync,
  marathon: (dial, member) => marathonLeader(dial, [member]),
  chronos: (dial, member) => chronosLeader(dial, [member]),
};
