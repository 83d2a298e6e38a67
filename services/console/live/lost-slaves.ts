/** The leading master's registry. For an unreachable agent it has only an id and a time. */
export interface Registry {
  slaves?: { slaves?: { info: { id: { value: string }; hostname: string } }[] };
  unreachable?: { slaves?: { id: { value: string }; timestamp: { nanoseconds: number } }[] };
}

/**
 * The unreachable agents that have not been replaced. A recreated machine registers as a new agent, while the old one
 * stays in the registry for weeks. So each agent cancels out the last one that became unreachable before it started.
 * @param startTimes of the registered agents, in milliseconds
 */
export function stillLost({ unreachable }: Registry, startTimes: readonly number[]): { id: string; at: number }[] {
  const lost = (unreachable?.slaves ?? [])
    .map(({ id, timestamp }) => ({ id: id.value, at: timestamp.nanoseconds / 1e6 }))
    .sort((a, b) => a.at - b.at);
  for (const startTime of startTimes.toSorted((a, b) => a - b)) {
    const replaced = lost.findLastIndex(({ at }) => at < startTime);
    if (replaced >= 0) lost.splice(replaced, 1);
  }
  return lost;
}
