import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { ChronosApi } from "./chronos-api";

/** A Chronos child process. */
export class ChronosProcess extends ChronosApi {
  private constructor(readonly process: ServerProcess) {
    super(process.url);
  }

  /** Starts an instance on a free port. Flag names have no leading dashes. */
  static async start(bundle: string, flags: Record<string, string>): Promise<ChronosProcess> {
    const port = await freePort();
    const all = { hostname: "127.0.0.1", http_address: "127.0.0.1", ...flags };
    const args = Object.entries(all).flatMap(([name, value]) => [`--${name}`, value]);
    return new ChronosProcess(new ServerProcess("Chronos", port, [bundle, ...args], { PORT0: String(port) }));
  }
}
