import { mesosAgentPort } from "@drover/lib/ports";
import { expect, it } from "vitest";
import { inMachine } from "../cloud-init/test/in-machine";
import { dropProbeResets } from "./probe-resets";

const [prober, other] = ["127.0.0.2", "127.0.0.3"];

/** Responds with the status that the path names. */
const agent = `from http.server import *
class Agent(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def do_GET(self): self.send_error(int(self.path[1:]))
ThreadingHTTPServer(("127.0.0.1", ${mesosAgentPort}), Agent).serve_forever()`;

it("a probe times out while the agent is down or starting, and gets every other response", async () => {
  const units = Object.values(dropProbeResets(prober).units ?? {}).join("");
  const script = `${units.match(/(?<=^ExecStart=).*/gm)?.join("\n")}
get() { curl -s -o /dev/null -w '%{http_code}/%{exitcode} ' --interface $1 --max-time $3 127.0.0.1:${mesosAgentPort}/$2; }
get ${prober} 200 1
python3 -c '${agent}' 2>/dev/null &
until get ${other} 200 20 >/dev/null; do sleep 0.1; done
get ${prober} 404 1; get ${prober} 200 20; get ${prober} 503 20; get ${other} 404 20`;
  const { output } = await inMachine(script, "", ["--network=none", "--cap-add=NET_ADMIN"]);
  const timedOut = "000/28";
  expect(output.trim().split(" ")).toEqual([timedOut, timedOut, "200/0", "503/0", "404/0"]);
});
