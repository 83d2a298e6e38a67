import type { Framework, State } from "./state";

/** True while some agents have not reregistered with a new leader, which therefore does not know their tasks. */
export function isRecovering({ recovered_slaves: recovered = [] }: State): boolean {
  return recovered.length > 0;
}

/**
 * Adds to a leader's state the previously known tasks of agents that have not reregistered; those tasks are still
 * running. The master stops listing such an agent as recovered after `agent_reregister_timeout`.
 */
export function withRecovered(state: State, former: State): State {
  const missing = new Set((state.recovered_slaves ?? []).map(({ id }) => id));
  if (missing.size === 0) return state;
  const kept = former.frameworks.map((framework) => ({
    ...framework,
    tasks: framework.tasks.filter((task) => missing.has(task.slave_id)),
  }));
  const tasksOf = (id: string) => kept.find((framework) => framework.id === id)?.tasks ?? [];
  const isListed = ({ id }: Framework) => state.frameworks.some((framework) => framework.id === id);
  return {
    ...state,
    slaves: [...state.slaves, ...former.slaves.filter(({ id }) => missing.has(id))],
    frameworks: [
      ...state.frameworks.map((framework) => ({ ...framework, tasks: [...framework.tasks, ...tasksOf(framework.id)] })),
      ...kept.filter((framework) => framework.tasks.length > 0 && !isListed(framework)),
    ],
  };
}
