import { shellCommand } from "@drover/lib/ssh/shell";
import { beforeAll, expect, it } from "vitest";
import { readBuildRecord } from "../../components/build-record";
import { relayPort } from "../../lib/ports";
import { testNetwork } from "../../lib/test/image";
import { openPorts } from "../../templates/firewall/open-ports";
import { rowOf } from "../../templates/firewall/test/port-rows";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { expectDocumentedPorts, type Listening, listeningPorts } from "./support/listening";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";

/** Prints the "address:port" arguments that accept a connection. */
const scan = `
import socket, sys
from concurrent.futures import ThreadPoolExecutor
def is_open(place):
    address, port = place.split(":")
    with socket.socket() as s:
        s.settimeout(2)
        return s.connect_ex((address, int(port))) == 0
with ThreadPoolExecutor(64) as pool:
    print(*[place for place, there in zip(sys.argv[1:], pool.map(is_open, sys.argv[1:])) if there])
`;

let cluster: LocalCluster;
let listening: Listening[];

const run = (hostname: string, command: string) => onMachine(stack, cluster.outputs, hostname, command);

/** Listening TCP endpoints that satisfy `isWanted`. */
function places(isWanted: (found: Listening) => boolean = () => true): string[] {
  return listening
    .filter((found) => !found.port.endsWith("/udp") && isWanted(found))
    .map(({ address, port }) => `${address}:${port}`);
}

const isFor = ({ machine, port }: Listening, ...who: string[]) => who.includes(rowOf(machine, port)?.reachedFrom ?? "");

const words = (text: string) => text.split(/\s+/).filter(Boolean);

beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
  listening = await listeningPorts(stack, cluster.outputs);
});

it("machines listen on exactly the documented ports", () => expectDocumentedPorts(stack, cluster.outputs));

it.each(["core", "slave"])("a %s machine reaches its own ports and the documented ones", async (role) => {
  const { hostname = "", address } = cluster.outputs.machines.find((machine) => machine.role === role) ?? {};
  const seen = await run(hostname, shellCommand(["python3", "-c", scan, ...places()]));
  expect(words(seen)).toEqual(places((found) => role === "core" || found.address === address || !isFor(found, "core")));
});

it("a task reaches only the documented ports", async () => {
  const [task] = await cluster.tasks();
  const container = `$(docker ps -q --filter publish=${task?.ports[0]})`;
  const inTask = `sudo nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' ${container})"`;
  const seen = await run(
    cluster.hostnameOf(task?.host ?? ""),
    `${inTask} ${shellCommand(["python3", "-c", scan, ...places()])}`,
  );
  // On its own slave, a container has an address outside the cluster's network, which the relay rejects.
  const isOwnRelay = ({ address, port }: Listening) => address === task?.host && port === String(relayPort);
  expect(words(seen)).toEqual(places((found) => isFor(found, "outside", "tasks") && !isOwnRelay(found)));
});

it("only the load balancer is reachable from outside", async () => {
  const published = await docker("ps", "--filter", `label=drover.stack=${stack}`, "--format", "{{.Ports}}");
  const outside = openPorts.filter(({ reachedFrom }) => reachedFrom === "outside");
  expect([...published.matchAll(/->(\d+)\//g)].map(([, port]) => port).sort()).toEqual(
    outside.map(({ port }) => port).sort(),
  );
  const { name } = await testNetwork();
  const machine = readBuildRecord().images.machine ?? "";
  expect(words(await docker("run", "--rm", `--network=${name}`, machine, "python3", "-c", scan, ...places()))).toEqual(
    [],
  );
});
