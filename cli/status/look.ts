import { Cluster } from "../cluster/cluster";
import { coreTargets } from "../cluster/ssh-targets";
import { type Outputs, stackEnvironment } from "../pulumi/stack";
import type { Finding } from "../terminal/format";
import { coreFindings, lookAtCore, volumeFinding } from "./core-machines";
import { certificatesFinding, routeFindings } from "./edge";
import { frontDoorFindings, frontDoorState } from "./front-door";
import { serviceFindings } from "./services";
import { vitalsFindings } from "./vitals";

/**
 * Asks everything of a cluster at once, so that what is dead costs no more time than one limit.
 * @param answerLimitMs how long anybody may take to answer: who does not is not well
 */
export async function lookAtCluster(stack: string, outputs: Outputs, answerLimitMs = 2_500): Promise<Finding[]> {
  const cluster = new Cluster(stack, outputs, answerLimitMs);
  const core = coreTargets(stack, outputs);
  // One copy has nothing to be compared with, and gluster refuses the question.
  const hasCopies = stackEnvironment(stack).sharedVolume.enabled && core.length > 1;
  const [door, services, { machines, volume }] = await Promise.all([
    frontDoorState(outputs, answerLimitMs),
    serviceFindings(cluster),
    lookAtCore(core, hasCopies, answerLimitMs),
  ]);
  return [
    ...frontDoorFindings(stack, door, new Date()),
    // All edges share them: any one will do.
    ...certificatesFinding(machines.find(({ edge }) => edge)?.edge?.certificates ?? []),
    ...coreFindings(machines),
    ...vitalsFindings(machines),
    ...services,
    ...routeFindings(machines.flatMap(({ edge }) => edge?.problems ?? [])),
    ...(volume ? [volumeFinding(volume, (address) => cluster.machineName(address))] : []),
  ];
}
