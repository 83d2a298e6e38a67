import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { basicHeader } from "@drover/lib/credentials";
import { encodeRecord, RecordDecoder } from "@drover/lib/mesos/recordio";
import { postJson } from "@drover/lib/mesos/stream";
import type { CommandInfo } from "@drover/lib/mesos/types";
import { visitorCredentials } from "../credentials";

interface NestedId {
  value: string;
  parent: { value: string };
}

export interface Size {
  columns: number;
  rows: number;
}

/** How long input waits for a command that prints no prompt. */
const startTimeoutMs = 5000;

/** A nested container session with a TTY. The agent kills its command when the connection closes. */
export class Terminal {
  private onOutput = () => {};
  /**
   * Mesos' launcher exits on any signal until it has started the command, including the SIGWINCH of a resize. So input
   * waits for the first output. That includes keystrokes, whose echo would look like output.
   */
  private readonly started = new Promise<void>((resolve) => {
    this.onOutput = resolve;
    setTimeout(resolve, startTimeoutMs).unref();
  });

  private constructor(
    private readonly output: IncomingMessage,
    private readonly input: ClientRequest,
  ) {}

  /** @param agent the URL of the agent API @throws MesosHttpError with the agent's message */
  static async open(agent: string, container_id: NestedId, command: CommandInfo): Promise<Terminal> {
    const session = { container_id, command, container: { type: "MESOS", tty_info: {} } };
    const call = { type: "LAUNCH_NESTED_CONTAINER_SESSION", launch_nested_container_session: session };
    const credentials = visitorCredentials();
    const login = credentials && { Authorization: basicHeader(credentials) };
    const { response } = await postJson(agent, call, {
      headers: { ...login, Accept: "application/recordio", "Message-Accept": "application/json" },
    });
    const headers = { ...login, "Content-Type": "application/recordio", "Message-Content-Type": "application/json" };
    const input = request(agent, { method: "POST", headers });
    // Any failure also closes the output stream, which reports it.
    input.on("error", () => {}).on("response", (response) => response.resume());
    const terminal = new Terminal(response, input);
    terminal.send({ type: "CONTAINER_ID", container_id });
    return terminal;
  }

  /** Yields the output until the command exits. @throws Error if the connection to the agent breaks */
  async *read(): AsyncGenerator<Buffer> {
    const decoder = new RecordDecoder();
    for await (const chunk of this.output as AsyncIterable<Buffer>) {
      for (const record of decoder.push(chunk)) {
        const { data } = JSON.parse(record) as { data?: { data: string } };
        if (!data) continue;
        this.onOutput();
        yield Buffer.from(data.data, "base64");
      }
    }
  }

  write(typed: Buffer): void {
    this.process({ type: "DATA", data: { type: "STDIN", data: typed.toString("base64") } });
  }

  resize({ columns, rows }: Size): void {
    this.process({ type: "CONTROL", control: { type: "TTY_INFO", tty_info: { window_size: { rows, columns } } } });
  }

  /** @param listener called when either side closes the session */
  onEnd(listener: () => void): void {
    this.output.once("close", listener);
  }

  end(): void {
    this.input.destroy();
    this.output.destroy();
  }

  private process(process_io: object): void {
    void this.started.then(() => this.send({ type: "PROCESS_IO", process_io }));
  }

  private send(message: object): void {
    this.input.write(encodeRecord(JSON.stringify({ type: "ATTACH_CONTAINER_INPUT", attach_container_input: message })));
  }
}
