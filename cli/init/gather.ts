import type { Finding } from "../terminal/format";

/**
 * What several looks find, in their order. One that fails is a finding itself, so that everything that is missing is told
 * at once.
 * @param looks by what they look at
 */
export async function gather(looks: Readonly<Record<string, Promise<Finding[]>>>): Promise<Finding[]> {
  const found = await Promise.all(
    Object.entries(looks).map(([what, look]) =>
      look.catch((error: Error): Finding[] => [{ what, ok: false, text: error.message }]),
    ),
  );
  return found.flat();
}
