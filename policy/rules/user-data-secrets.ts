import { machineOf } from "../model/machine";
import { type Resource, record, records, text } from "../resource";
import type { StackRule } from "../rule";

/** The properties of the cluster's identity and of cloud credentials that are secret. */
const secretProperties = ["caKey", "serverKey", "sshPrivateKey", "password", "secret", "adminPass"];

const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

/** Shorter strings could occur in user data by chance. */
const shortestSecret = 12;

function secretsOf({ type, inputs }: Resource): [string, string][] {
  if (!/^drover:|Credential|Password/.test(type)) return [];
  const files = records(inputs.secrets).flatMap(({ files }) => Object.entries(record(files)));
  const all = [...secretProperties.map((key) => [key, inputs[key]] as const), ...files];
  return all.flatMap(([key, given]): [string, string][] => {
    const value = text(given)?.trim() ?? "";
    // Certificates are delivered with their keys, but are public.
    return value.length >= shortestSecret && !value.includes("BEGIN CERTIFICATE") ? [[key, value]] : [];
  });
}

/** Every process on a machine can read its user data from the metadata service. */
export const userDataSecrets: StackRule = {
  name: "user-data-secrets",
  description: "No secret is in user data, which every process of the machine can read.",
  level: "mandatory",
  stack(resources, { environment }) {
    const secrets = resources.flatMap((resource) =>
      secretsOf(resource).map(([key, value]) => ({ resource, key, value })),
    );
    return resources.flatMap((resource) => {
      const { userData, plaintextScripts = [] } = machineOf(resource, environment) ?? {};
      if (!userData) return [];
      const wrong = (what: string) => ({
        urn: resource.urn,
        message: `the user data of ${resource.name} holds ${what}: give it as a secret file (components/machines/secrets.ts)`,
      });
      return [
        ...(privateKey.test(userData.text) ? [wrong("a private key")] : []),
        ...plaintextScripts.map((script) => ({
          urn: resource.urn,
          message: `the cloud shows the script ${script} of ${resource.name} to anyone with read access: put it in protected settings`,
        })),
        ...secrets
          .filter(({ value }) => userData.text.includes(value))
          .map(({ resource: owner, key }) => wrong(`${key} of ${owner.name}`)),
      ];
    });
  },
};
