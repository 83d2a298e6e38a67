import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { pack } from "tar-stream";
import { withTimeout } from "../../operations/ready/checks";

/** The most that is kept of one text, in characters: its end. */
const mostKept = 4_000_000;

/** What a diagnosis finds: texts by the name of their file, and what could not be had. */
export class Diagnostics {
  readonly texts = new Map<string, string>();
  readonly missing: string[] = [];

  constructor(private readonly withoutSecrets: (text: string) => string) {}

  /** Keeps what `look` finds. What fails, or takes longer than it may, is noted as missing, and never thrown. */
  async collect(file: string, limitMs: number, look: () => Promise<string>): Promise<void> {
    try {
      const text = await withTimeout(file, look(), limitMs);
      this.texts.set(file, this.withoutSecrets(text.slice(-mostKept)));
    } catch (error) {
      this.addMissing(file, error as Error);
    }
  }

  addMissing(file: string, { message }: Error): void {
    this.missing.push(this.withoutSecrets(message.startsWith(file) ? message : `${file}: ${message}`));
  }

  /** Writes all of it as one .tar.gz, which only its owner may read. */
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
