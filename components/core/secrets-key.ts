import { keyRing, keysIn, secretsKeyFile } from "@drover/lib/sealed-secret";
import { sealingKeyOf } from "@drover/lib/sealing-key";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { sealingKeysOfStack } from "../../stacks/reader";
import type { ServiceFile } from "./service-spec";

/** The keys that seal secrets, by service. An upstream image has none, because it cannot open sealed secrets. */
export type SecretsKeys = Partial<Record<"marathon" | "chronos", pulumi.Output<string>>>;

export function secretsKeys({ images }: Environment, { generations }: Identity): SecretsKeys {
  const key = pulumi.secret(generations.apply((all) => keyRing(all.map(sealingKeyOf))));
  return { ...(!images.marathon && { marathon: key }), ...(!images.chronos && { chronos: key }) };
}

/** Adds the keys with which the provider opens older sealed values before it sends them. No service gets them. */
export function withKeptKeys(keys: SecretsKeys): SecretsKeys {
  const kept = sealingKeysOfStack(pulumi.runtime.allConfig());
  const extended = (ring: string) => keyRing([...new Set([...keysIn(ring), ...kept])]);
  return Object.fromEntries(Object.entries(keys).map(([service, ring]) => [service, ring.apply(extended)]));
}

/** The setting's value that refers to the key file. */
export const secretsKeySetting = `file://${secretsKeyFile}`;

export function keyFile(content: pulumi.Output<string>): ServiceFile {
  return { path: secretsKeyFile, content, permissions: "0600" };
}
