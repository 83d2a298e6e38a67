import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { docker, testNetwork } from "@drover/lib/test/image";
import { root } from "../../../cli/host/paths";
import { until } from "../../cluster/support/until";
import { configuration, databases, databaseUrl, zones } from "./configuration";
import { hypervisorFile, ports, services } from "./services";

const name = "drover-test-openstack";
/** A loopback address, so that the same URLs work inside the container and, through published ports, on the host. */
const address = "127.79.13.5";
const folder = join(root, "test", "openstack", "control-plane");

/** The project's account, as openrc variables. */
export const account = {
  OS_AUTH_URL: `http://${address}:5000/v3`,
  OS_USERNAME: "me",
  OS_PASSWORD: "secret",
  OS_PROJECT_NAME: "drover",
  OS_REGION_NAME: "RegionOne",
};

/** Database, queue and cache. */
const infrastructure = `mkdir -p /run/mysqld && chown mysql /run/mysqld
mariadbd --user=mysql --max-connections=1000 --innodb-flush-log-at-trx-commit=0 --character-set-server=utf8mb3 \
  --collation-server=utf8mb3_general_ci >/var/log/mysql.log 2>&1 &
memcached --daemon --user=memcache --listen=127.0.0.1
export RABBITMQ_NODENAME=rabbit@localhost
rabbitmq-server >/var/log/rabbitmq.log 2>&1 &
timeout 600 sh -c 'until mysqladmin ping >/dev/null 2>&1; do sleep 0.5; done'
mysql -e "CREATE USER openstack@'%' IDENTIFIED BY 'openstack'; GRANT ALL ON *.* TO openstack@'%';
${databases.map((database) => `CREATE DATABASE ${database};`).join(" ")}"
timeout 600 sh -c 'until rabbitmqctl await_startup >/dev/null 2>&1; do sleep 0.5; done'
rabbitmqctl add_user openstack openstack
rabbitmqctl set_permissions openstack '.*' '.*' '.*'`;

const keystone = `keystone-manage db_sync
keystone-manage fernet_setup --keystone-user root --keystone-group root
keystone-manage credential_setup --keystone-user root --keystone-group root
keystone-manage bootstrap --bootstrap-password admin --bootstrap-region-id RegionOne \
  --bootstrap-public-url http://${address}:5000/v3 --bootstrap-internal-url http://${address}:5000/v3`;

/** Creates the other services' tables in parallel. */
const tables = [
  "glance-manage db_sync",
  "placement-manage db sync",
  "cinder-manage db sync",
  "octavia-db-manage upgrade head",
  "barbican-manage db upgrade",
  "neutron-db-manage --config-file /etc/neutron/neutron.conf --config-file /etc/neutron/plugins/ml2/ml2_conf.ini upgrade head",
  `nova-manage api_db sync && nova-manage cell_v2 map_cell0 --database_connection ${databaseUrl("nova_cell0")} \
&& nova-manage cell_v2 create_cell --name cell1 && nova-manage db sync`,
];

/** Waits until every port responds. If a service exits meanwhile, it fails with that service's log. */
const awaitServices = `until ${ports.map((port) => `curl -s -m 60 -o /dev/null http://${address}:${port}/`).join(" && ")}; do
  for file in /run/openstack/*.pid; do
    [ ! -s $file ] || kill -0 $(cat $file) || { tail -n 40 /var/log/openstack/$(basename $file .pid).log; exit 1; }
  done
  [ $SECONDS -lt 900 ] || { echo "the services did not start in 900 s"; exit 1; }
  sleep 2
done`;

/** Runs a script in the container. @throws Error with its output */
export function inControlPlane(script: string): Promise<string> {
  return docker("exec", name, "bash", "-ec", script);
}

/** Starts or restarts a service. */
export function startService(service: string): Promise<string> {
  const command = `exec ${services[service]} >>/var/log/openstack/${service}.log 2>&1`;
  return docker("exec", "--detach", name, "bash", "-c", `echo $$ >/run/openstack/${service}.pid; ${command}`);
}

export function stopService(service: string): Promise<string> {
  return inControlPlane(`kill -9 $(cat /run/openstack/${service}.pid)`);
}

/** Runs Python as an operator, with the variables `cloud` (the administrator's connection) and `address`. */
export function asOperator(code: string): Promise<string> {
  const script = `import openstack
cloud = openstack.connect(auth_url='http://${address}:5000/v3', username='admin', password='admin', project_name='admin',
    user_domain_name='Default', project_domain_name='Default', region_name='RegionOne')
${code}`;
  return docker("exec", name, "python3", "-c", script);
}

async function configure(): Promise<void> {
  const files = {
    ...configuration(address),
    ...Object.fromEntries(zones.map((zone) => [hypervisorFile(zone), `[DEFAULT]\nhost = ${zone}\n`])),
  };
  const written = mkdtempSync(join(tmpdir(), "drover-openstack-"));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(written, path)), { recursive: true });
    writeFileSync(join(written, path), content);
  }
  await docker("cp", `${written}/.`, `${name}:/`);
  rmSync(written, { recursive: true });
  const folders = ["locks", "images", "nova/instances", "cinder/conversion"].map(
    (path) => `/var/lib/openstack/${path}`,
  );
  await inControlPlane(`mkdir -p /run/openstack /var/log/openstack ${folders.join(" ")}`);
}

async function step<T>(what: string, work: Promise<T>): Promise<T> {
  const started = Date.now();
  const result = await work;
  console.log(`control plane: ${what}, ${((Date.now() - started) / 1000).toFixed(0)} s`);
  return result;
}

/** Vitest's global set-up: starts a control plane from Debian's packages in one container. */
export async function setup(): Promise<void> {
  await teardown();
  await step("image", docker("build", "--quiet", "--network", "host", "--tag", name, folder));
  const network = await testNetwork();
  const published = ports.map((port) => `--publish=${address}:${port}:${port}`);
  await docker("run", "--detach", "--init", "--name", name, "--network", network.name, ...published, name);
  await configure();
  await step("database and queue", inControlPlane(infrastructure));
  await step("Keystone's tables", inControlPlane(keystone));
  await startService("keystone");
  await until("Keystone", 180, () => inControlPlane(`curl -sf http://${address}:${ports[0]}/v3`));
  const python = (words: string) => inControlPlane(`python3 /content.py ${words} ${address} ${zones.join(",")}`);
  await docker("cp", join(folder, "content.py"), `${name}:/`);
  await step("accounts and tables", Promise.all([python("accounts"), ...tables.map(inControlPlane)]));
  for (const service of Object.keys(services)) if (service !== "keystone") await startService(service);
  await step("services", inControlPlane(awaitServices));
  await step("what the cloud offers", python("offers"));
}

export async function teardown(): Promise<void> {
  await docker("rm", "--force", "--volumes", name).catch(() => {});
}
