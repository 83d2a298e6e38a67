import { issueServerCertificate, type ServerCertificate } from "../../../operations/pki/certificates";
import { isDue } from "../../../operations/pki/renewal";
import { authChangeProblem } from "../../../operations/quorum/allowed-changes";
import {
  createGeneration,
  type Generation,
  generateSeed,
  type Keys,
  keysOf,
} from "../../../operations/rotation/generation";
import { generationsAt, stepProblem } from "../../../operations/rotation/steps";
import type { ResourceHandler } from "../server/resource";

export interface IdentityInputs {
  /** Name of the cluster, for the certificates' subjects. */
  cluster: string;
  /** The front door's certificate is for this domain and every name directly below it. */
  domain: string;
  /** Counts the steps in which the secrets have changed: see {@link generationsAt}. */
  rotation: number;
  /** Whether services ask each other for passwords. Default: they do not. */
  internalAuth?: boolean;
}

/** What passwords inside the cluster are derived from. */
export interface Seed {
  /** Tells it from the seeds before it. No secret. */
  generation: number;
  secret: string;
}

/** Its keys are those in use. */
export interface IdentityOutputs extends Keys, ServerCertificate {
  username: string;
  /** Works, too. During a rotation it is another one: first the next, then the former. */
  formerPassword: string;
  /** The first is in use, all are accepted. A rotation goes [old], [old, new], [new, old], [new]. */
  seeds: Seed[];
  /** In the order of the seeds. */
  generations: Generation[];
  /** PEM of all authorities that are trusted, the newest first. */
  authorities: string;
  /** All SSH keys that may log in, one a line, the newest first. */
  authorizedKeys: string;
}

/** What a state has. One from before there were generations has one set of keys, which stays in use. */
function generationsIn(olds: IdentityOutputs, rotation: number): Generation[] {
  const [generation] = generationsAt(rotation);
  return olds.generations ?? [{ ...keysOf(olds), generation, seed: olds.seeds?.[0]?.secret ?? generateSeed() }];
}

/** The secrets after a step: what is known and still wanted stays, what is missing is made. */
async function secretsAt({ cluster, rotation }: IdentityInputs, known: readonly Generation[]) {
  const take = (wanted: number) =>
    known.find(({ generation }) => generation === wanted) ?? createGeneration(cluster, wanted);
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
 * All that a cluster's secrets hang on: certificate authority, the front door's certificate, SSH key, password, seeds. They
 * are kept in the state and change in steps; a changed domain or a certificate that is due gives a new certificate.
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
