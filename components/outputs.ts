import type * as pulumi from "@pulumi/pulumi";

interface Login {
  username: string;
  password: string;
}

type Bastion = Record<"hostname" | "address" | "instance", string>;

/** A cluster's outputs. The doc comments become docs/outputs.md. */
export interface ClusterOutputs {
  /** URLs of the load balancer (`frontDoor`), Mesos, Marathon and Chronos. */
  readonly endpoints: { frontDoor: string; mesos: string; marathon: string; chronos: string };
  /** Each machine with `hostname`, `role`, `address`, `zone` and `instance`. Members of scale sets are not listed. */
  readonly machines: {
    hostname: string;
    role: "core" | "slave";
    address: string;
    zone: string;
    instance: pulumi.Output<string>;
  }[];
  /** Configured number of slaves in all pools. */
  readonly slaves: number;
  /** The SSH bastion, or null if there is none. */
  readonly bastion: { [Key in keyof Bastion]: pulumi.Input<string> } | null;
  /** The load balancer's IP address, for your DNS records. */
  readonly frontDoorAddress: pulumi.Output<string>;
  /** ZooKeeper's connection string. */
  readonly zookeeper: string;
  /** Addresses of the cluster's DNS servers. */
  readonly dnsServers: string[];
  /** Whether [task limits](apps.md#limits) are on. */
  readonly taskLimits: pulumi.Output<boolean>;
  /** Secret: `username` and `password` of the admin, and of the read-only `viewer`. */
  readonly credentials: pulumi.Output<Login & { viewer: Login }>;
  /** Secret: `principal` and `secret` of each of `drover:frameworks`, or null without internal authentication. */
  readonly frameworks: pulumi.Output<Record<string, { principal: string; secret: string }>> | null;
  /** The cluster's CA certificate in PEM. During a rotation there are two. */
  readonly caCertificate: pulumi.Output<string>;
  /** Secret: `user`, `privateKey` and `bastion` for logging in to machines. */
  readonly ssh: pulumi.Output<{ user: string; privateKey: string; bastion?: Bastion }>;
}
