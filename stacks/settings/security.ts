import * as z from "zod";
import { label, plainWord, volumeOwner } from "../patterns";

const text = z.string().min(1, "a text");

/** An OpenID Connect provider for the console and the CLI. */
export const oidc = z
  .strictObject({
    /** The provider's issuer URL. */
    issuer: z.url({ protocol: /^https$/, error: "a URL that begins with https://" }),
    /** Client id. */
    clientId: text,
    /** Client secret, unless the client is public. Set it with `drover config set --secret`. */
    clientSecret: z.string().optional(),
    /** PEM file with the provider's CA, if it is private. */
    caFile: text.optional(),
    /** Scopes to request in addition to `openid`. Some providers need `groups`, and others reject it. */
    scopes: z.array(text).default(["profile", "email"]),
    /** Claim that names the user in the audit log; `sub` if it is missing. Choose one that users cannot change. */
    nameClaim: text.default("email"),
    /** Claim that `admins` and `readers` are matched against. */
    roleClaim: text.default("groups"),
    /** Values that grant full access. */
    admins: z.array(text).default([]),
    /** Values that grant read-only access. */
    readers: z.array(text).default([]),
  })
  .refine(({ admins, readers }) => admins.length + readers.length > 0, {
    // With a path, so that the message does not show the whole map and its secret.
    path: ["admins"],
    message: "at least one group, here or in readers",
  });

/** Settings for authentication and task isolation. */
export const securitySettings = {
  /**
   * Require authentication between services, and confine tasks. It cannot change after the first `up`.
   * Default: true except on Docker.
   */
  internalAuth: z.boolean("true or false").optional(),

  /** Single sign-on with OpenID Connect. */
  oidc: oidc.optional(),

  /** Workloads that are exempt from task confinement, and so can be root on their slave. */
  unconfined: z
    .strictObject({
      /** Ids of apps and pods. */
      apps: z.array(z.string().regex(/^(\/[a-z0-9.-]+)+$/, "an id such as /monitoring/agent")).default([]),
      /** Names of jobs. */
      jobs: z.array(z.string().regex(/^[\w#]([\w.# -]*[\w.#-])?$/, "a job's name")).default([]),
    })
    .prefault({}),

  /** Additional owners of volumes: `media: [web]` lets the app `/web` use `media` and `media_…`. */
  volumeUsers: z.record(volumeOwner, z.array(volumeOwner)).default({}),

  /** Custom frameworks that Mesos admits with `internalAuth`, by name. */
  frameworks: z
    .record(
      label,
      z.strictObject({
        /** Users that its tasks may run as. */
        users: z.array(plainWord).min(1, "at least one").default(["nobody"]),
        /** Mesos roles that it may use. */
        roles: z.array(z.string().min(1, "a role's name")).min(1, "at least one").default(["*"]),
      }),
    )
    .default({}),

  /** Keys of sealed values in files, which Drover saves here as a secret. See [Secrets](apps.md#secrets). */
  sealingKeys: z.string().optional(),

  /** Number of completed steps of `drover rotate`, which sets it. */
  rotation: z.int("a whole number").min(0, "0 or more").default(0),
};
