import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { pack } from "tar-stream";
import { withTimeout } from "../../operations/ready/checks";

/** Longer texts are truncated to their end. */
const maxCharacters = 4_000_000;

/** The content of a diagnostics archive: texts by file name, and what could not be collected. */
export class Diagnostics {
  readonly texts = new Map<string, string>();
  readonly missing: string[] = [];

  constructor(private readonly withoutSecrets: (text: string) => string) {}

  /** Stores the result of `read`. A failure or timeout is recorded as missing, and never thrown. */
  async collect(file: string, timeoutMs: number, read: () => Promise<string>): Promise<void> {
    try {
      const text = await withTimeout(file, read(), timeoutMs);
      this.texts.set(file, this.withoutSecrets(text.slice(-maxCharacters)));
    } catch (error) {
      this.addMissing(file, error as Error);
    }
  }

  addMissing(file: string, { message }: Error): void {
    this.missing.push(this.withoutSecrets(message.startsWith(file) ? message : `${file}: ${message}`));
  }

  /** Writes a .tar.gz that only its owner can read. */
  async write(file: string, folder: string): Promise<void> {
    const archive = pack();
    const missing = this.missing.length > 0 ? this.missing.join("\n") : "Nothing is missing.";
    for (const [name, text] of new Map([...this.texts, ["missing.txt", `${missing}\n`]])) {
      archive.entry({ name: `${folder}/${name}`, mode: 0o600 }, Buffer.from(text));
    }
    archive.finalize();
    await pipeline(archive, createGzip(), createWriteStream(file, { mode: 0o600 }));
  }
}
