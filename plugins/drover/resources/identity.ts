import { isDue } from "../../../operations/pki/renewal";
import { generationsAt, stepProblem } from "../../../operations/rotation/steps";
import { clusterNameIn } from "../../../stacks/state-format";
import { issueServerCertificate, type ServerCertificate } from "../pki/certificates";
import { createGeneration, type Generation, generateSeed, type Keys, keysOf } from "../pki/generation";
import { authChangeProblem } from "../quorum/allowed-changes";
import type { ResourceHandler } from "../server/resource";

export interface IdentityInputs {
  /** Name of the cluster, for the certificates' subjects. See `recordedClusterName`. */
  cluster: string;
  /** The state's format version. Releases up to 0.2.0 omit it. */
  format?: number;
  /** The load balancer's certificate covers this domain and its direct subdomains. */
  domain: string;
  /** The rotation step: see {@link generationsAt}. */
  rotation: number;
  /** Whether internal authentication is on. Default: false. */
  internalAuth?: boolean;
  /** Records the default of `drover:taskLimits.enabled`, which the program reads back. Default: false. */
  limitsByDefault?: boolean;
}

/** The secret that internal passwords are derived from. */
export interface Seed {
  /** Distinguishes it from earlier seeds. Not secret. */
  generation: number;
  secret: string;
}

/** The inherited keys are the current ones. */
export interface IdentityOutputs extends Keys, ServerCertificate {
  username: string;
  /** Also accepted. During a rotation it is first the next password, then the previous one. */
  formerPassword: string;
  /** The first is in use, all are accepted. A rotation goes [old], [old, new], [new, old], [new]. */
  seeds: Seed[];
  /** In the order of the seeds. */
  generations: Generation[];
  /** All trusted CA certificates in PEM, the newest first. */
  authorities: string;
  /** All authorized SSH keys, one per line, the newest first. */
  authorizedKeys: string;
}

/** The recorded generations. An older state has a single set of keys, which stays in use. */
function generationsIn(olds: IdentityOutputs, rotation: number): Generation[] {
  const [generation] = generationsAt(rotation);
  return olds.generations ?? [{ ...keysOf(olds), generation, seed: olds.seeds?.[0]?.secret ?? generateSeed() }];
}

/** The secrets of a rotation step. Existing ones are kept, and missing ones are generated. */
async function secretsAt({ cluster, rotation }: IdentityInputs, known: readonly Generation[]) {
  const take = (wanted: number) =>
    known.find(({ generation }) => generation === wanted) ?? createGeneration(clusterNameIn(cluster), wanted);
  const [first, ...others] = generationsAt(rotation);
  const generations = await Promise.all([take(first), ...others.map(take)]);
  const [inUse, other = inUse] = generations;
  const byAge = generations.toSorted((a, b) => b.generation - a.generation);
  return {
    ...keysOf(inUse),
    username: "admin",
    formerPassword: other.password,
    seeds: generations.map(({ generation, seed }) => ({ generation, secret: seed })),
    generations,
    authorities: byAge.map(({ caCertificate }) => caCertificate).join("\n"),
    authorizedKeys: byAge.map(({ sshPublicKey }) => sshPublicKey).join("\n"),
  };
}

/**
 * The root of a cluster's secrets: CA, server certificate, SSH key, password and seeds. They are stored in the state,
 * and rotate in steps. The certificate is reissued when it is due or the domain changes.
 */
export const identity: ResourceHandler<IdentityInputs, IdentityOutputs> = {
  check({ rotation: before = 0, domain, internalAuth: had = false }, { rotation, internalAuth = false }) {
    const flipped = domain !== undefined && authChangeProblem(had, internalAuth);
    if (flipped) return [{ property: "internalAuth", reason: flipped }];
    const reason = domain === undefined ? undefined : stepProblem(before, rotation);
    return reason ? [{ property: "rotation", reason }] : [];
  },
  changed: (olds, news) =>
    !olds.generations ||
    olds.domain !== news.domain ||
    olds.rotation !== news.rotation ||
    isDue(olds.serverCertificate, olds.caCertificate),
  async create(news) {
    const secrets = await secretsAt(news, []);
    return { ...secrets, ...(await issueServerCertificate(secrets, news.domain)) };
  },
  async update(olds, news) {
    const secrets = await secretsAt(news, generationsIn(olds, news.rotation));
    const { domain, caCertificate, serverCertificate, serverKey, serverNotAfter } = olds;
    const stays =
      domain === news.domain && caCertificate === secrets.caCertificate && !isDue(serverCertificate, caCertificate);
    if (stays) return { ...secrets, serverCertificate, serverKey, serverNotAfter };
    return { ...secrets, ...(await issueServerCertificate(secrets, news.domain)) };
  },
};
