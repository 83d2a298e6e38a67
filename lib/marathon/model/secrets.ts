import { isSealed, unseal } from "../../sealed-secret";
import type { ErrorDetail, Secrets, Variables } from "../types";
import { featureDisabled } from "./api-error";

/** Validates the secrets of a request. @param environments keyed by their paths in the request */
export function secretProblems(
  secrets: Secrets = {},
  environments: Readonly<Record<string, Variables | undefined>>,
  { features, secretsKey }: { features: ReadonlySet<string>; secretsKey?: string },
): ErrorDetail[] {
  const inEnvironments = Object.entries(environments).map(([path, env = {}]) => ({
    path,
    variables: Object.entries(env),
  }));
  if (!features.has("secrets")) {
    const message = "use of secret-references in the environment requires the secrets feature to be enabled";
    const isSecret = ([, value]: [string, Variables[string]]) => typeof value !== "string" || isSealed(value);
    return [
      ...(Object.keys(secrets).length > 0 ? [featureDisabled("/secrets", "secrets")] : []),
      ...inEnvironments.flatMap(({ path, variables }) =>
        variables.some(isSecret) ? [{ path, errors: [message] }] : [],
      ),
    ];
  }
  const cannotUnseal = (text: string) =>
    !isSealed(text) || (secretsKey !== undefined && unseal(secretsKey, text) === undefined);
  const invalidPaths = [
    ...Object.entries(secrets).flatMap(([name, { source }]) => (cannotUnseal(source) ? `/secrets/${name}/source` : [])),
    ...inEnvironments.flatMap(({ path, variables }) =>
      variables.flatMap(([name, value]) =>
        typeof value === "string" && isSealed(value) && cannotUnseal(value) ? `${path}/${name}` : [],
      ),
    ),
  ];
  return invalidPaths.map((path) => ({
    path,
    errors: ["must be a sealed value from this cluster's POST /v2/secrets"],
  }));
}

/** Errors for references to undefined secrets. @param path the environment's path in the request */
export function undefinedSecrets(path: string, environment: Variables, secrets: Secrets = {}): ErrorDetail[] {
  return Object.entries(environment).flatMap(([name, value]) =>
    typeof value === "string" || Object.hasOwn(secrets, value.secret)
      ? []
      : [{ path: `${path}/${name}/secret`, errors: ["references an undefined secret"] }],
  );
}

/** Replaces each secret reference with its sealed value. */
export function resolveSecretRefs(environment: Variables, secrets: Secrets = {}): Record<string, string> {
  const texts = Object.entries(environment).map(([name, value]) => [
    name,
    typeof value === "string" ? value : (secrets[value.secret]?.source ?? ""),
  ]);
  return Object.fromEntries(texts);
}
