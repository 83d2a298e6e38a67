import type { Dial, Member } from "@drover/lib/http/tunnel";
import { masterProblem } from "../../../operations/quorum/health";
import { chronosLeader, marathonLeader } from "../../../operations/ready/checks";

async function masterInSync(dial: Dial, member: Member): Promise<void> {
  const problem = await masterProblem(dial, member);
  if (problem) throw new Error(problem);
}

/**
 * Extra readiness checks, by container. They are not container health checks, because they may need a password and fail
 * during every election.
 */
export const inSync: Partial<Record<string, (dial: Dial, member: Member) => Promise<void>>> = {
  "mesos-master": masterInSync,
  marathon: (dial, member) => marathonLeader(dial, [member]),
  chronos: (dial, member) => chronosLeader(dial, [member]),
};
