import { zones } from "./configuration";

/** Runs an HTTP service from its package's WSGI script. */
const web = (port: number, file: string) =>
  `uwsgi --plugin python3 --http-socket :${port} --wsgi-file /usr/bin/${file} --master --processes 2 --lazy-apps \
--buffer-size 65535 --die-on-term --need-app --add-header 'Connection: close'`;

/** Runs a service from its module, because some commands are in packages with heavy dependencies. */
export function program(name: string, module: string, ...files: string[]): string {
  const code = `import sys; sys.argv[0] = "${name}"; from ${module} import main; sys.exit(main())`;
  return `python3 -c '${code}' ${files.map((file) => `--config-file ${file}`).join(" ")}`;
}

/** The file with a hypervisor's host name. */
export const hypervisorFile = (zone: string) => `/etc/nova/hypervisor-${zone}.conf`;

/** The service name of a zone's hypervisor. */
export const hypervisor = (zone: string) => `nova-compute-${zone}`;

const novaConf = "/etc/nova/nova.conf";
const cinderConf = "/etc/cinder/cinder.conf";

/** Ports and paths by service type. As in current releases, Cinder is only `block-storage`, and its URL has no project. */
export const catalog = {
  compute: "8774/v2.1",
  placement: "8778",
  image: "9292",
  network: "9696",
  "block-storage": "8776/v3",
  "load-balancer": "9876",
  "key-manager": "9311",
};

/** The ports of Keystone and of a catalog's services. */
export const portsOf = (places: Readonly<Record<string, string>>): number[] => [
  5000,
  ...Object.values(places).map((place) => Number.parseInt(place, 10)),
];

/** Commands by service name. Keystone is first, because all others depend on it. */
export const services: Readonly<Record<string, string>> = {
  keystone: web(5000, "keystone-wsgi-public"),
  placement: web(8778, "placement-api"),
  glance: program("glance-api", "glance.cmd.api", "/etc/glance/glance-api.conf"),
  neutron: program(
    "neutron-server",
    "neutron.cmd.eventlet.server",
    "/etc/neutron/neutron.conf",
    "/etc/neutron/plugins/ml2/ml2_conf.ini",
  ),
  "cinder-api": web(8776, "cinder-wsgi"),
  "cinder-scheduler": program("cinder-scheduler", "cinder.cmd.scheduler", cinderConf),
  "cinder-volume": program("cinder-volume", "cinder.cmd.volume", cinderConf),
  "nova-api": web(8774, "nova-api-wsgi"),
  "nova-conductor": program("nova-conductor", "nova.cmd.conductor", novaConf),
  "nova-scheduler": program("nova-scheduler", "nova.cmd.scheduler", novaConf),
  barbican: web(9311, "barbican-wsgi-api"),
  "octavia-api": web(9876, "octavia-wsgi"),
  "octavia-worker": program(
    "octavia-worker",
    "octavia.cmd.octavia_worker",
    "/etc/octavia/octavia.conf",
    "/etc/octavia/worker.conf",
  ),
  ...Object.fromEntries(
    zones.map((zone) => [
      hypervisor(zone),
      program("nova-compute", "nova.cmd.compute", novaConf, hypervisorFile(zone)),
    ]),
  ),
};
