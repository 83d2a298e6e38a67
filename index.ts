import * as pulumi from "@pulumi/pulumi";
import { Cluster, fromConfig } from "./components";

const cluster = new Cluster(`drover-${pulumi.getStack()}`, fromConfig());

export const { endpoints, machines, slaves, bastion, frontDoorAddress, zookeeper, dnsServers } = cluster;
export const { credentials, frameworks, caCertificate, ssh, taskLimits } = cluster;
