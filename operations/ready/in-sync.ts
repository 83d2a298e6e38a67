import type { Dial } from "@drover/lib/http/tunnel";
import { masterProblem } from "../quorum/health";
import { chronosLeader, type Member, marathonLeader } from "./checks";

async function masterInSync(dial: Dial, member: Member): Promise<void> {
  const problem = await masterProblem(dial, member);
  if (problem) throw new Error(problem);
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
