import { readFileSync } from "node:fs";
import { shellCommand } from "@drover/lib/ssh/shell";
import { docker } from "@drover/lib/test/image";
import type { Machines } from "../../../plugins/drover/test/machines";
import { until } from "../../cluster/support/until";
import { buildStage, rootDisk } from "../../vm/support/disks";
import { aptRelay, relayMirror } from "../../vm/support/guest";
import { buildRegistry, type TrustedCertificate } from "../../vm/support/registry";
import type { Files } from "./configuration";
import { address, asOperator, install, startService, teardown } from "./control-plane";
import { catalog, hypervisor, portsOf, program, services } from "./services";

// A cloud that boots guests. Its external network is the machines' network, which has no route out.

export const zone = "az1";

/** The members of the external network. The cloud's address also has the resolver. */
export const numbers = { cloud: 0, registry: 1 };

const vendorFile = "/etc/nova/vendor-data.json";
const neutronFiles = ["/etc/neutron/neutron.conf", "/etc/neutron/plugins/ml2/ml2_conf.ini"] as const;

/** The guests can starve a service for minutes, and need the time that its reports would take. */
const patience = { report_interval: 60, service_down_time: 900, rpc_response_timeout: 300 };
const noHeartbeat = { oslo_messaging_rabbit: { heartbeat_timeout_threshold: 0 } };

const settings: Files = {
  "/etc/nova/nova.conf": {
    DEFAULT: { ...patience, compute_driver: "libvirt.LibvirtDriver", force_raw_images: false },
    ...noHeartbeat,
    cinder: { cross_az_attach: false },
    api: { vendordata_jsonfile_path: vendorFile },
    // Westmere has no AVX, which is slow to emulate.
    libvirt: { virt_type: "qemu", cpu_mode: "custom", cpu_models: "Westmere", disk_cachemodes: "file=unsafe" },
  },
  [neutronFiles[0]]: {
    DEFAULT: {
      ...{ host: zone, state_path: "/var/lib/openstack/neutron", interface_driver: "linuxbridge" },
      ...{ enable_metadata_proxy: false, agent_down_time: 900, rpc_response_timeout: 300 },
    },
    ...noHeartbeat,
    agent: { report_interval: 60 },
    experimental: { linuxbridge: true },
  },
  [neutronFiles[1]]: {
    ml2: { mechanism_drivers: "linuxbridge" },
    linux_bridge: { physical_interface_mappings: "outside:outside" },
    vxlan: { local_ip: "192.0.2.1" },
    securitygroup: { firewall_driver: "iptables" },
  },
  "/etc/cinder/cinder.conf": {
    DEFAULT: { ...patience, enabled_backends: zone },
    ...noHeartbeat,
    [zone]: { volume_driver: "file_volumes.Driver" },
  },
};

/** Octavia's load balancers would be further guests, and encrypted volumes need device-mapper. */
const { "load-balancer": _octavia, "key-manager": _barbican, ...apis } = catalog;
const isNeeded = (service: string) => service === hypervisor(zone) || !/^(octavia|barbican|nova-compute)/.test(service);

const agents = { linuxbridge: "plugins.linuxbridge_neutron_agent", dhcp: "agents.dhcp", l3: "agents.l3" };

/** Neutron's server must be running, because an agent waits minutes for the reply to a call that nobody received. */
async function startAgents(): Promise<void> {
  for (const [kind, module] of Object.entries(agents)) {
    const name = `neutron-${kind}-agent`;
    await startService(name, program(name, `neutron.cmd.eventlet.${module}`, ...neutronFiles));
  }
  await until("Neutron's agents", 600, () =>
    asOperator(`assert len(list(cloud.network.agents())) == ${Object.keys(agents).length}`),
  );
}

/** What an operator tells every guest: how to reach the package mirror, and to trust the registry. */
function vendorData(machines: Machines, { file, dockerFolder }: TrustedCertificate): string {
  const files = {
    "/etc/apt/apt.conf.d/90relay": aptRelay(machines),
    [`${dockerFolder}/ca.crt`]: readFileSync(file, "utf8"),
  };
  // The user data's `write_files` would replace the vendor's.
  const bootcmd = Object.entries(files).map(
    ([path, text]) => `echo ${btoa(text)} | base64 --decode | install -D --mode=644 /dev/stdin ${path}`,
  );
  return JSON.stringify({ "cloud-init": `#cloud-config\n${JSON.stringify({ bootcmd })}` });
}

/** Starts the cloud, the registry and the mirror's relay. All are removed with the machines. */
export async function startCloud(machines: Machines, certificate: TrustedCertificate): Promise<void> {
  const tools = await buildStage("qemu");
  const publicAddress = machines.address(numbers.cloud);
  await teardown();
  await relayMirror(machines);
  await docker(
    ...["run", "--detach", ...machines.membership(numbers.registry), "--env=REGISTRY_HTTP_ADDR=:443"],
    ...[`--volume=${certificate.file}:/certificate:ro`, "--env=REGISTRY_HTTP_TLS_CERTIFICATE=/certificate"],
    ...[`--volume=${certificate.keyFile}:/key:ro`, "--env=REGISTRY_HTTP_TLS_KEY=/key", await buildRegistry()],
  );
  // A closed network publishes no ports.
  const relays = portsOf(apis).map(
    (port) => `socat TCP-LISTEN:${port},bind=${address},fork,reuseaddr,backlog=128 TCP:${publicAddress}:${port} &`,
  );
  await docker("run", "--detach", "--network=host", ...machines.labels, tools, "sh", "-c", `${relays.join("\n")} wait`);
  await install({
    stage: "hypervisor",
    dockerOptions: [
      ...[...machines.labels, `--network=${machines.network}`, `--ip=${publicAddress}`, `--hostname=${zone}`],
      ...[`--volume=${await rootDisk("openstack", tools)}:/disk:ro`, "--volume=/var/lib/openstack/volumes"],
      ...["NET_ADMIN", "SYS_ADMIN", "SYS_PTRACE", "DAC_READ_SEARCH"].map((capability) => `--cap-add=${capability}`),
      // Neutron sets sysctls in its network namespaces.
      ...["seccomp", "apparmor", "systempaths"].map((profile) => `--security-opt=${profile}=unconfined`),
      "--device=/dev/net/tun",
    ],
    settings,
    preparation: `start-hypervisor
${shellCommand(["printf", "%s", vendorData(machines, certificate)])} >${vendorFile}
qemu-img convert -O qcow2 /disk/root /tmp/image`,
    services: Object.fromEntries(Object.entries(services).filter(([service]) => isNeeded(service))),
    content: {
      publicAddress,
      catalog: apis,
      zones: [zone],
      externalSubnet: {
        cidr: machines.subnet,
        gateway_ip: null,
        allocation_pools: [{ start: machines.address(90), end: machines.address(99) }],
      },
    },
  });
  await startAgents();
}
