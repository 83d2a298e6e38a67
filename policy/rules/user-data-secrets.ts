import { configurationOf } from "../model/files";
import { machineOf } from "../model/machine";
import { type Resource, text } from "../resource";
import type { StackRule } from "../rule";

/** The properties of the cluster's identity and of cloud credentials that are secret. */
const secretProperties = ["caKey", "serverKey", "sshPrivateKey", "password", "secret", "adminPass"];

const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

/** Shorter strings could occur in user data by chance. */
const shortestSecret = 12;

/** Certificates and public SSH keys are in files with the permissions of secrets, but are public. */
const publicKey = /BEGIN CERTIFICATE|^(ssh|ecdsa)-[\w-]+ AAAA/;

/** The secret properties of a resource, and the files of a configuration that not every user may read. */
function secretsOf(resource: Resource): [string, string][] {
  const { type, inputs } = resource;
  if (!/^drover:|Credential|Password/.test(type)) return [];
  const files = (configurationOf(resource)?.files ?? []).filter(({ permissions = "0644" }) =>
    /[0-3]$/.test(permissions),
  );
  const all = [
    ...secretProperties.map((key) => [key, inputs[key]] as const),
    ...files.map(({ path, content }) => [path, content] as const),
  ];
  return all.flatMap(([key, given]): [string, string][] => {
    const value = text(given)?.trim() ?? "";
    return value.length >= shortestSecret && !publicKey.test(value) ? [[key, value]] : [];
  });
}

/** Every process on a machine can read its user data from the metadata service. */
export const userDataSecrets: StackRule = {
  name: "user-data-secrets",
  description: "No secret is in user data, which every process of the machine can read.",
  level: "mandatory",
  stack(resources, { environment }) {
    // By value, because all machines of a role have the same secret files.
    const secrets = new Map(
      resources.flatMap((resource) => secretsOf(resource).map(([key, value]) => [value, `${key} of ${resource.name}`])),
    );
    return resources.flatMap((resource) => {
      const { userData, plaintextScripts = [] } = machineOf(resource, environment) ?? {};
      if (!userData) return [];
      const wrong = (what: string) => ({
        urn: resource.urn,
        message: `the user data of ${resource.name} holds ${what}: put it in the machine's configuration (components/machines/parts.ts)`,
      });
      // YAML indents the lines of a file.
      const texts = [userData.text, ...userData.files.map(({ content }) => content)];
      return [
        ...(privateKey.test(userData.text) ? [wrong("a private key")] : []),
        ...plaintextScripts.map((script) => ({
          urn: resource.urn,
          message: `the cloud shows the script ${script} of ${resource.name} to anyone with read access: put it in protected settings`,
        })),
        ...[...secrets].filter(([value]) => texts.some((each) => each.includes(value))).map(([, what]) => wrong(what)),
      ];
    });
  },
};
