import type { Finding } from "../terminal/format";

/**
 * Runs checks and returns their findings in order. An error becomes a finding, so that all problems are reported at once.
 * @param checks keyed by their subject
 */
export async function gather(checks: Readonly<Record<string, Promise<Finding[]>>>): Promise<Finding[]> {
  const found = await Promise.all(
    Object.entries(checks).map(([what, check]) =>
      check.catch((error: Error): Finding[] => [{ what, ok: false, text: error.message }]),
    ),
  );
  return found.flat();
}
