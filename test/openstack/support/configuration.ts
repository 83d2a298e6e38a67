type Section = Readonly<Record<string, string | number | boolean>>;

type Sections = Readonly<Record<string, Section>>;

/** INI files by path. */
export type Files = Readonly<Record<string, Sections>>;

/** Renders an INI file. In a section, the values of `changes` take precedence. */
export function ini(sections: Sections, changes: Sections = {}): string {
  return Object.keys({ ...sections, ...changes })
    .map((name) => {
      const lines = Object.entries({ ...sections[name], ...changes[name] }).map(
        ([key, value]) => `${key} = ${value}\n`,
      );
      return `[${name}]\n${lines.join("")}`;
    })
    .join("\n");
}

/** The zones of machines and volumes. Each has one hypervisor and one storage backend. */
export const zones = ["az1", "az2", "az3"];

export const databases = [
  "keystone",
  "glance",
  "placement",
  "nova_api",
  "nova",
  "nova_cell0",
  "neutron",
  "cinder",
  "octavia",
  "barbican",
];

export const databaseUrl = (name: string) => `mysql+pymysql://openstack:openstack@127.0.0.1/${name}`;

const queue = { transport_url: "rabbit://openstack:openstack@127.0.0.1:5672/" };
const locks = { lock_path: "/var/lib/openstack/locks" };

/** The configuration files of all services. */
export function configuration(address: string): Files {
  const keystone = `http://${address}:5000`;
  const account = {
    auth_type: "password",
    auth_url: keystone,
    project_domain_name: "Default",
    user_domain_name: "Default",
    project_name: "service",
    username: "service",
    password: "secret",
  };
  const checks = (service_type: string) => ({ ...account, www_authenticate_uri: keystone, service_type });
  const client = { ...account, region_name: "RegionOne" };
  const database = (name: string) => ({ connection: databaseUrl(name) });
  const onBehalf = { ...client, send_service_user_token: true };
  // Barbican gets the caller's token and no service token, as by default, so a credential's access rules apply there.
  const keys = { key_manager: { backend: "barbican" }, barbican: { auth_endpoint: `${keystone}/v3` } };
  return {
    "/etc/keystone/keystone.conf": {
      database: database("keystone"),
      token: { provider: "fernet" },
      identity: { password_hash_rounds: 4 },
      cache: { enabled: true, backend: "dogpile.cache.memcached" },
    },
    "/etc/glance/glance-api.conf": {
      DEFAULT: { workers: 1, enabled_backends: "file:file" },
      glance_store: { default_backend: "file" },
      file: { filesystem_store_datadir: "/var/lib/openstack/images" },
      database: database("glance"),
      paste_deploy: { flavor: "keystone" },
      keystone_authtoken: checks("image"),
    },
    "/etc/placement/placement.conf": {
      api: { auth_strategy: "keystone" },
      placement_database: database("placement"),
      keystone_authtoken: checks("placement"),
    },
    "/etc/nova/nova.conf": {
      DEFAULT: {
        ...queue,
        compute_driver: "fake.FakeDriver",
        my_ip: "127.0.0.1",
        state_path: "/var/lib/openstack/nova",
        default_schedule_zone: zones[0] ?? "",
      },
      api: { auth_strategy: "keystone" },
      api_database: database("nova_api"),
      database: database("nova"),
      oslo_concurrency: locks,
      vnc: { enabled: false },
      conductor: { workers: 1 },
      scheduler: { workers: 1, discover_hosts_in_cells_interval: 5 },
      ...keys,
      neutron: client,
      placement: client,
      // Zed's Nova rejects a service type with a dash.
      cinder: { ...client, endpoint_template: `http://${address}:8776/v3` },
      service_user: onBehalf,
      keystone_authtoken: checks("compute"),
    },
    "/etc/neutron/neutron.conf": {
      DEFAULT: { ...queue, core_plugin: "ml2", service_plugins: "router", api_workers: 1, rpc_workers: 1 },
      database: database("neutron"),
      oslo_concurrency: locks,
      nova: client,
      placement: client,
      keystone_authtoken: checks("network"),
    },
    "/etc/neutron/plugins/ml2/ml2_conf.ini": {
      ml2: {
        type_drivers: "flat,vxlan",
        tenant_network_types: "vxlan",
        mechanism_drivers: "without_hardware",
        extension_drivers: "port_security",
      },
      ml2_type_flat: { flat_networks: "*" },
      ml2_type_vxlan: { vni_ranges: "1:1000" },
    },
    "/etc/cinder/cinder.conf": {
      DEFAULT: {
        ...queue,
        auth_strategy: "keystone",
        my_ip: "127.0.0.1",
        enabled_backends: zones.join(","),
        default_availability_zone: zones[0] ?? "",
        api_paste_config: "/etc/cinder/api-paste.ini",
        state_path: "/var/lib/openstack/cinder",
        target_helper: "fake",
      },
      database: database("cinder"),
      oslo_concurrency: locks,
      ...keys,
      nova: client,
      service_user: onBehalf,
      keystone_authtoken: checks("block-storage"),
      ...Object.fromEntries(
        zones.map((zone) => [
          zone,
          {
            volume_driver: "without_hardware.volumes.Driver",
            volume_backend_name: zone,
            backend_availability_zone: zone,
          },
        ]),
      ),
    },
    "/etc/barbican/barbican.conf": {
      DEFAULT: { ...queue, sql_connection: databaseUrl("barbican"), host_href: `http://${address}:9311` },
      simple_crypto_plugin: { kek: Buffer.alloc(32, "test").toString("base64") },
      // Without this, Zed requires the role `creator` instead of `member`.
      oslo_policy: { enforce_new_defaults: true },
      keystone_authtoken: checks("key-manager"),
    },
    "/etc/octavia/octavia.conf": {
      DEFAULT: queue,
      api_settings: { bind_port: 9876 },
      database: database("octavia"),
      oslo_messaging: { topic: "octavia" },
      service_auth: client,
      neutron: client,
      certificates: {
        server_certs_key_passphrase: "insecure-key-do-not-use-this-key",
        ca_certificate: "/etc/ssl/octavia.pem",
        ca_private_key: "/etc/ssl/octavia.key",
      },
      controller_worker: { network_driver: "allowed_address_pairs_driver" },
      keystone_authtoken: checks("load-balancer"),
    },
    "/etc/octavia/worker.conf": {
      health_manager: { heartbeat_key: "none" },
      controller_worker: {
        amphora_driver: "amphora_noop_driver",
        compute_driver: "compute_noop_driver",
        image_driver: "image_noop_driver",
        network_driver: "without_hardware",
        client_ca: "/etc/ssl/octavia.pem",
      },
    },
  };
}
