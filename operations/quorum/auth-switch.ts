/** Why a cluster that is there cannot have `drover:internalAuth` as it is wanted; undefined when it can. */
export function switchProblem(before: boolean, wanted: boolean): string | undefined {
  if (before === wanted) return undefined;
  return `this cluster was made ${before ? "with" : "without"} passwords inside, and that cannot change: Mesos lets no framework that has tasks get or lose its name. Set drover:internalAuth to ${before}, or make another cluster and move there with \`drover backup\` and \`drover restore\``;
}
