import type { Part } from "./part";

/** A file from a package that goes into images. It is downloaded once, into the cache. */
export interface FetchedFile {
  /** Its name in the build context. */
  name: string;
  /** Its package, whose hash goes into the images' tags. */
  part: Part;
  /** The path of its licence after the download. Without one, the Dockerfile must add the licence. */
  licenceFile?: string;
  /** @returns its path on the host */
  fetch(note: (text: string) => void): Promise<string>;
}
