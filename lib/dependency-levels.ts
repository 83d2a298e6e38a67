export interface Levels<Item> {
  /** Each item's dependencies are in earlier levels. */
  levels: Item[][];
  /** The items that are in a cycle, or depend on one. */
  blocked: Item[];
  /** The members of one cycle, each depending on the next. */
  cycle: Item[];
}

/** Sorts items topologically. Dependencies that are not keys of the map are ignored. */
export function dependencyLevels<Item>(dependencies: ReadonlyMap<Item, Iterable<Item>>): Levels<Item> {
  const left = new Set(dependencies.keys());
  const waitsFor = (item: Item) => [...(dependencies.get(item) ?? [])].find((other) => left.has(other));
  const levels: Item[][] = [];
  for (;;) {
    const level = [...left].filter((item) => waitsFor(item) === undefined);
    if (level.length === 0) break;
    for (const item of level) left.delete(item);
    levels.push(level);
  }
  const blocked = [...left];
  const path: Item[] = [];
  for (let item = blocked[0]; item !== undefined; item = waitsFor(item)) {
    if (path.includes(item)) return { levels, blocked, cycle: path.slice(path.indexOf(item)) };
    path.push(item);
  }
  return { levels, blocked, cycle: [] };
}
