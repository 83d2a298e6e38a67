import { createHmac } from "node:crypto";
import { keyRing, secretsKeyFile } from "@drover/lib/sealed-secret";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { ServiceFile } from "./core-service";

/** The keys that seal secrets, by service. An upstream image has none, because it cannot open sealed secrets. */
export type SecretsKeys = Partial<Record<"marathon" | "chronos", pulumi.Output<string>>>;

const keyOf = ({ caKey }: { caKey: string }) => createHmac("sha256", caKey).update("secrets of apps").digest("hex");

/** Each key is derived from one of the cluster's CAs, and so is rotated with it. */
export function secretsKeys({ images }: Environment, { generations }: Identity): SecretsKeys {
  const key = pulumi.secret(generations.apply((all) => keyRing(all.map(keyOf))));
  return { ...(!images.marathon && { marathon: key }), ...(!images.chronos && { chronos: key }) };
}

/** The setting's value that refers to the key file. */
export const secretsKeySetting = `file://${secretsKeyFile}`;

export function keyFile(content: pulumi.Output<string>): ServiceFile {
  return { path: secretsKeyFile, content, permissions: "0600" };
}
