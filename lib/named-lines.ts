import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";

/** Prints a log stream line by line, each prefixed with the name of its source. */
export class NamedLines extends Writable {
  private readonly decoder = new StringDecoder("utf8");
  private rest = "";

  constructor(
    private readonly name: string,
    private readonly print: (text: string) => void,
  ) {
    super();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const lines = (this.rest + this.decoder.write(chunk)).split("\n");
    this.rest = lines.pop() ?? "";
    if (lines.length > 0) this.print(lines.map((line) => `${this.name} | ${line}\n`).join(""));
    done();
  }

  override _final(done: () => void): void {
    if (this.rest !== "") this.print(`${this.name} | ${this.rest}\n`);
    done();
  }
}
