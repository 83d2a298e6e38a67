import type { Environment } from "../../../stacks/environment";
import { at, type CloudAccount, list, machinesOf } from "../account";
import { checkOpenStack } from "./check";
import { cloudsYaml, findOpenStackCredentials } from "./credentials";
import { floatingAddresses, newVolumes } from "./needs";

/** Any other answer stays text, which the schema rejects. */
const yesOrNo = (answer: string) => (answer === "true" ? true : answer === "false" ? false : answer);

export const openStackAccount: CloudAccount = {
  credentialVariables: [
    "OS_AUTH_URL",
    "OS_REGION_NAME",
    "OS_APPLICATION_CREDENTIAL_ID",
    "OS_APPLICATION_CREDENTIAL_SECRET",
  ],
  questions: [
    { flag: "os-cloud", text: "Cloud in clouds.yaml", path: at("openstack", "cloud") },
    { flag: "ca-file", text: "The cloud's private CA, as a PEM file", path: at("openstack", "caFile") },
    { flag: "zones", text: "Availability zones", path: at("openstack", "zones"), value: list },
    { flag: "volume-zones", text: "Availability zones of volumes", path: at("openstack", "volumeZones"), value: list },
    { flag: "access-rules", text: "Limit slaves' credential", path: at("openstack", "accessRules"), value: yesOrNo },
    { flag: "load-balancer", text: "octavia or keepalived", path: at("openstack", "loadBalancer") },
    { flag: "octavia-provider", text: "Octavia's provider", path: at("openstack", "loadBalancerProvider") },
    { flag: "external-network", text: "External network", path: at("openstack", "externalNetwork") },
    { flag: "image", text: "Name of a Debian 13 or 12 image", path: at("openstack", "image") },
    { flag: "volume-type", text: "Encrypted volume type", path: at("openstack", "volumeType") },
    { flag: "resolvers", text: "Resolvers outside the cluster", path: at("dns", "forwarders"), value: list },
    { flag: "registry", text: "Registry for Drover's images", path: at("registry", "server") },
  ],
  settle(file, answers) {
    // A cloud name would override the OS_… variables in Pulumi's plugin, and clouds.yaml may describe other clouds.
    const byVariables = Boolean(process.env.OS_AUTH_URL || process.env.OS_CLOUD) || !cloudsYaml();
    if (!answers.has("os-cloud") && byVariables) file.leaveOut(at("openstack", "cloud"));
    const zones = list(answers.get("zones") ?? "");
    if (zones.length > 0) file.spreadCore(zones);
    const volumeType = answers.get("volume-type");
    if (volumeType !== undefined) file.setEncryptedTypes([volumeType]);
  },
  billed: (environment: Environment) => [
    ...machinesOf(environment).map(({ size, count }) => ({ what: size, count })),
    { what: "volume GB", count: newVolumes(environment, []).reduce((sum, size) => sum + size, 0) },
    { what: "floating address", count: floatingAddresses },
  ],
  volumesOfTasks: ({ name }) => ({
    stay: true,
    text: `block volumes that tasks created are kept: \`openstack volume list --property drover-cluster=${name}\``,
  }),
  check: (environment) => checkOpenStack(environment, findOpenStackCredentials(environment.openstack?.cloud)),
};
