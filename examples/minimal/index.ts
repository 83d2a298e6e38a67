import { Cluster } from "drover";

const cluster = new Cluster("shop", { cloud: "docker", slaves: 3 });

export const { endpoints, credentials, caCertificate } = cluster;
