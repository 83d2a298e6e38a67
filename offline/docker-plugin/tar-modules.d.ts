/** Types for the parts that are used of three untyped packages. */

declare module "tar-stream" {
  import type { Readable, Writable } from "node:stream";
  export interface Pack extends Readable {
    entry(header: { name: string; mode: number; uid?: number; gid?: number }, content: Buffer): void;
    entry(header: { name: string; type: "symlink"; linkname: string }): void;
    finalize(): void;
  }
  export interface Header {
    name: string;
    type: string;
    linkname: string | null;
  }
  /** It emits "entry" with a header, the content, and a callback to continue. */
  export function extract(): Writable;
  export function pack(): Pack;
}

declare module "tar-fs" {
  import type { Pack } from "tar-stream";
  export function pack(
    directory: string,
    options: { entries: string[]; finalize: boolean; finish(pack: Pack): void },
  ): Pack;
}

declare module "@balena/dockerignore" {
  interface Ignore {
    add(patterns: string): Ignore;
    ignores(path: string): boolean;
  }
  export default function create(options: { ignorecase: boolean }): Ignore;
}
