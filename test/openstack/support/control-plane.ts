import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { docker, testNetwork } from "@drover/lib/test/image";
import { root } from "../../../cli/host/paths";
import { until } from "../../cluster/support/until";
import { configuration, databases, databaseUrl, type Files, ini, zones } from "./configuration";
import { catalog, hypervisorFile, portsOf, services } from "./services";

const name = "drover-test-openstack";
/** A loopback address, so that the same URLs work inside the container and, through published ports, on the host. */
export const address = "127.79.13.5";
const folder = join(root, "test", "openstack", "control-plane");

/** The project's account, as openrc variables. */
export const account = {
  OS_AUTH_URL: `http://${address}:5000/v3`,
  OS_USERNAME: "me",
  OS_PASSWORD: "secret",
  OS_PROJECT_NAME: "drover",
  OS_REGION_NAME: "RegionOne",
};

/** What differs between the cloud without hardware and the one that boots guests. */
export interface Installation {
  /** A stage of the Dockerfile. */
  stage: "apis" | "hypervisor";
  dockerOptions: readonly string[];
  /** Overrides {@link configuration}. */
  settings: Files;
  /** Runs before the services start, and writes the machines' image to /tmp/image. */
  preparation: string;
  /** Commands by service name. */
  services: Readonly<Record<string, string>>;
  /** The argument of content.py. */
  content: {
    publicAddress: string;
    catalog: Readonly<Record<string, string>>;
    zones: readonly string[];
    externalSubnet: object;
  };
}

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

const keystone = (publicAddress: string) => `keystone-manage db_sync
keystone-manage fernet_setup --keystone-user root --keystone-group root
keystone-manage credential_setup --keystone-user root --keystone-group root
keystone-manage bootstrap --bootstrap-password admin --bootstrap-region-id RegionOne \
  --bootstrap-public-url http://${publicAddress}:5000/v3 --bootstrap-internal-url http://${address}:5000/v3`;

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
const awaitServices = (
  ports: readonly number[],
) => `until ${ports.map((port) => `curl -s -m 60 -o /dev/null http://${address}:${port}/`).join(" && ")}; do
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
export function startService(service: string, program = services[service]): Promise<string> {
  const command = `exec ${program} >>/var/log/openstack/${service}.log 2>&1`;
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

async function configure(settings: Files): Promise<void> {
  const files: Files = {
    ...configuration(address),
    ...Object.fromEntries(zones.map((zone) => [hypervisorFile(zone), { DEFAULT: { host: zone } }])),
  };
  const written = mkdtempSync(join(tmpdir(), "drover-openstack-"));
  for (const [path, sections] of Object.entries(files)) {
    mkdirSync(dirname(join(written, path)), { recursive: true });
    writeFileSync(join(written, path), ini(sections, settings[path]));
  }
  await docker("cp", join(written, "etc"), `${name}:/`);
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

/** Starts a control plane from Debian's packages in one container, in place of any earlier one. */
export async function install(installation: Installation): Promise<void> {
  const { stage, dockerOptions, settings, preparation, content } = installation;
  const image = `${name}:${stage}`;
  await teardown();
  await step("image", docker("build", "--quiet", "--network=host", `--target=${stage}`, `--tag=${image}`, folder));
  await docker("run", "--detach", "--init", "--name", name, ...dockerOptions, image);
  await configure(settings);
  await inControlPlane(preparation);
  await step("database and queue", inControlPlane(infrastructure));
  await step("Keystone's tables", inControlPlane(keystone(content.publicAddress)));
  await startService("keystone");
  await until("Keystone", 180, () => inControlPlane(`curl -sf ${account.OS_AUTH_URL}`));
  const python = (part: string) =>
    docker("exec", name, "python3", "/content.py", part, address, JSON.stringify(content));
  await docker("cp", join(folder, "content.py"), `${name}:/`);
  await step("accounts and tables", Promise.all([python("accounts"), ...tables.map(inControlPlane)]));
  for (const [service, program] of Object.entries(installation.services)) {
    if (service !== "keystone") await startService(service, program);
  }
  await step("services", inControlPlane(awaitServices(portsOf(content.catalog))));
  await step("what the cloud offers", python("offers"));
}

/** Vitest's global set-up: a cloud with three zones, in which nothing boots or carries data. */
export async function setup(): Promise<void> {
  const published = portsOf(catalog).map((port) => `--publish=${address}:${port}:${port}`);
  await install({
    stage: "apis",
    dockerOptions: [`--network=${(await testNetwork()).name}`, ...published],
    settings: {},
    preparation: "qemu-img create -f qcow2 /tmp/image 1M",
    services,
    content: { publicAddress: address, catalog, zones, externalSubnet: { cidr: "198.51.100.0/24" } },
  });
}

export async function teardown(): Promise<void> {
  await docker("rm", "--force", "--volumes", name).catch(() => {});
}
