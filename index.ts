import { viewerOf } from "@drover/lib/access";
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

export const endpoints = cluster.endpoints();
export const machines = [...cluster.core, ...cluster.slaves.machines].map(
  ({ hostname, role, address, zone, instance }) => ({
    hostname,
    role,
    address,
    zone,
    instance,
  }),
);
export const slaves = cluster.slaves.number;
/** Pulumi warns of undefined ones. */
export const bastion = cluster.bastion ?? null;
export const frontDoorAddress = pulumi.output(cluster.door.address);
export const zookeeper = cluster.zooKeeper();
export const dnsServers = cluster.core.map(({ address }) => address);
const owner = pulumi.output({ username: cluster.identity.username, password: cluster.identity.password });
export const credentials = pulumi.secret(owner.apply((login) => ({ ...login, viewer: viewerOf(login) })));
/** What the frameworks of `drover:frameworks` show to Mesos, by name. */
export const frameworks =
  cluster.logins?.apply((logins) =>
    Object.fromEntries(Object.keys(environment.frameworks).map((name) => [name, logins.framework(name)])),
  ) ?? null;
/** During a rotation there are two. */
export const caCertificate = cluster.identity.authorities;
export const ssh = pulumi.secret({
  user: adminUser,
  privateKey: cluster.identity.sshPrivateKey,
  ...(cluster.bastion && { bastion: cluster.bastion }),
});
