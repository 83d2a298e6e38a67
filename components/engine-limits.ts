import { cpusText } from "../operations/docker/cpus";

/**
 * Limits of a container in the words in which the docker plugin reads them back; others would be a change at every
 * update. Swap beyond the memory is not limited: every engine reads that back as it was given, those that cannot limit
 * swap say it in any case, and none refuses more memory later because of it.
 */
export function engineLimits(memoryMb: number, cpus: number) {
  return { memory: memoryMb, memorySwap: -1, cpus: cpusText(cpus) };
}
