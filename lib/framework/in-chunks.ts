/** Limits concurrency, because each request's timeout starts when it is sent. */
const chunkSize = 256;

/** Maps items concurrently, one chunk at a time, and returns the results in order. */
export async function inChunks<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start < items.length; start += chunkSize) {
    results.push(...(await Promise.all(items.slice(start, start + chunkSize).map(work))));
  }
  return results;
}
