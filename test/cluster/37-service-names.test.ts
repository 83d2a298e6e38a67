import { searchDomainOf } from "@drover/lib/routing/virtual-addresses";
import { shellCommand } from "@drover/lib/ssh/shell";
import { afterAll, beforeAll, it } from "vitest";
import { stack } from "./support/environment";
import { demoNginx, LocalCluster, type Task } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

let cluster: LocalCluster;
let near: string;
let far: string;

beforeAll(async () => {
  cluster = await LocalCluster.running();
  [near = "", far = ""] = cluster.slaves();
  const groups = [
    {
      id: "shop",
      apps: [
        app("/names/shop/db", far),
        app("/names/shop/web", near, { VIP_0: "/names/web:22", VIP_1: "192.0.2.7:443" }),
      ],
    },
    { id: "blog", apps: [app("/names/blog/db", near), app("/names/blog/web", far)] },
  ];
  await cluster.frontDoor.marathon("/v2/groups/names?force=true", { method: "PUT", body: { groups } });
});
afterAll(() => cluster.frontDoor.marathon("/v2/groups/names?force=true", { method: "DELETE" }));

/** An nginx on port 80, which the slaves use too. Its page is its id and its slave. Only an app with VIPs declares the port. */
function app(id: string, slave: string, vips?: Record<string, string>): object {
  const { image } = (demoNginx() as { container: { docker: { image: string } } }).container.docker;
  return {
    ...{ id, cpus: 0.02, mem: 32, constraints: [["machine", "IS", slave]], networks: [{ mode: "container/bridge" }] },
    cmd: `echo ${id} on ${slave} >/usr/share/nginx/html/page && exec nginx -g 'daemon off;'`,
    labels: { DROVER_NAMES: id.split("/").at(-1), HAPROXY_GROUP: "internal" },
    container: {
      docker: { image, parameters: [{ key: "dns-search", value: searchDomainOf(id) }] },
      portMappings: vips ? [{ containerPort: 80, labels: vips }] : [],
    },
  };
}

/** Runs a script in an app's container. */
async function inApp(id: string, script: string): Promise<string> {
  const [task] = (await cluster.frontDoor.marathon<{ tasks: Task[] }>(`/v2/apps${id}/tasks`)).tasks;
  const container = `$(sudo docker ps --quiet --filter label=mesos.task=${task?.id})`;
  const command = `sudo docker exec ${container} ${shellCommand(["bash", "-c", script])}`;
  return (await onMachine(stack, cluster.outputs, cluster.hostnameOf(task?.host ?? ""), command)).trim();
}

const getPage = (host: string, port = 80) =>
  `exec 3<>/dev/tcp/${host}/${port} && printf 'GET /page HTTP/1.0\\r\\n\\r\\n' >&3 && tail -n 1 <&3`;

const expectPage = (page: string, get: () => Promise<string>) =>
  until(page, 120, async () => {
    const got = (await get()).trim();
    ensure(got === page, got);
    return true;
  });

it("each of two projects reaches its own `db` on another slave, and an app reaches itself", async () => {
  await expectPage(`/names/shop/db on ${far}`, () => inApp("/names/shop/web", getPage("db")));
  await expectPage(`/names/blog/db on ${near}`, () => inApp("/names/blog/web", getPage("db")));
  await expectPage(`/names/blog/web on ${far}`, () => inApp("/names/blog/web", getPage("web")));
});

it("containers and tasks on the host's network reach DC/OS's VIPs", async () => {
  const page = `/names/shop/web on ${near}`;
  // Without its rule, a connection to the address would leave the slave.
  await until("the VIP's rule", 60, () =>
    onMachine(stack, cluster.outputs, far, "sudo iptables -w -t nat -S DROVER-VIPS | grep -F 192.0.2.7"),
  );
  for (const script of [getPage("namesweb.marathon.l4lb.thisdcos.directory", 22), getPage("192.0.2.7", 443)]) {
    const asTask = shellCommand([
      "sudo",
      "systemd-run",
      "--quiet",
      "--scope",
      "--slice=tasks",
      "--uid=nobody",
      "bash",
      "-c",
      script,
    ]);
    await expectPage(page, () => onMachine(stack, cluster.outputs, far, asTask));
    await expectPage(page, () => inApp("/names/blog/web", script));
  }
});

it("an address that was resolved once still works after the task has moved", async () => {
  const [address = ""] = (await inApp("/names/shop/web", "getent ahostsv4 db")).split(" ");
  await cluster.frontDoor.marathon("/v2/apps/names/shop/db?force=true", {
    method: "PUT",
    body: app("/names/shop/db", near),
  });
  await expectPage(`/names/shop/db on ${near}`, () => inApp("/names/shop/web", getPage(address)));
});
