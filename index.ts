import { viewerLogin } from "@drover/lib/access";
import * as pulumi from "@pulumi/pulumi";
import { checkImages } from "./components/apps/app-images";
import { declaredApps } from "./components/apps/declared-apps";
import { cloudOf } from "./components/clouds";
import { Cluster } from "./components/cluster";
import { readLocalSetUp } from "./components/local-setup";
import { programEnvironment } from "./components/program-environment";
import { protectData } from "./components/protect-data";
import { readCertificateFiles } from "./components/proxy/certificate-files";
import { finishRotationStep } from "./components/rotation";
import { adminUser } from "./templates/cloud-init/user-data";

const environment = programEnvironment();
const apps = declaredApps(environment);
const local = readLocalSetUp();
checkImages(apps, environment, local);
const certificateFiles = readCertificateFiles(environment);
const afterCheck = protectData(environment, apps);
const cloud = cloudOf(environment, local, afterCheck);
const cluster = new Cluster(
  `drover-${environment.name}`,
  { environment, apps, certificateFiles, cloud, local },
  afterCheck,
);
finishRotationStep(environment, cluster, cloud);

/** URLs of the load balancer (`frontDoor`), Mesos, Marathon and Chronos. */
export const endpoints = cluster.endpoints();
/** Each machine with `hostname`, `role`, `address`, `zone` and `instance`. Members of scale sets are not listed. */
export const machines = [...cluster.core, ...cluster.slaves.machines].map(
  ({ hostname, role, address, zone, instance }) => ({
    hostname,
    role,
    address,
    zone,
    instance,
  }),
);
/** Configured number of slaves in all pools. */
export const slaves = cluster.slaves.number;
/** The SSH bastion, or null if there is none. */
export const bastion = cluster.bastion ?? null;
/** The load balancer's IP address, for your DNS records. */
export const frontDoorAddress = pulumi.output(cluster.door.address);
/** ZooKeeper's connection string. */
export const zookeeper = cluster.zooKeeper();
/** Addresses of the cluster's DNS servers. */
export const dnsServers = cluster.core.map(({ address }) => address);
const owner = pulumi.output({ username: cluster.identity.username, password: cluster.identity.password });
/** Secret: `username` and `password` of the admin, and of the read-only `viewer`. */
export const credentials = pulumi.secret(owner.apply((login) => ({ ...login, viewer: viewerLogin(login) })));
/** Secret: `principal` and `secret` of each of `drover:frameworks`, or null without internal authentication. */
export const frameworks =
  cluster.logins?.apply((logins) =>
    Object.fromEntries(Object.keys(environment.frameworks).map((name) => [name, logins.framework(name)])),
  ) ?? null;
/** The cluster's CA certificate in PEM. During a rotation there are two. */
export const caCertificate = cluster.identity.authorities;
/** Secret: `user`, `privateKey` and `bastion` for logging in to machines. */
export const ssh = pulumi.secret({
  user: adminUser,
  privateKey: cluster.identity.sshPrivateKey,
  ...(cluster.bastion && { bastion: cluster.bastion }),
});
