import * as z from "zod";

const text = z.string().min(1, "a text");

/** A provider of OpenID Connect, at which people log in to the console and the command: docs/users.md. */
export const oidc = z
  .strictObject({
    issuer: z.url({ protocol: /^https$/, error: "a URL that begins with https://" }),
    clientId: text,
    /** `pulumi config set --secret --path drover:oidc.clientSecret`. None for a public client. */
    clientSecret: z.string().optional(),
    /** PEM file: who has signed the provider's certificate, where that is no public authority. */
    caFile: text.optional(),
    /** What is asked for beside `openid`. Some providers tell groups only for a scope `groups`; others refuse it. */
    scopes: z.array(text).default(["profile", "email"]),
    /** The claim that names a user in the audit log; `sub` for who has none. Take none that users can change. */
    nameClaim: text.default("email"),
    /** The claim whose values `admins` and `readers` are. */
    roleClaim: text.default("groups"),
    /** Who has one of these may do everything. */
    admins: z.array(text).default([]),
    /** Who has one of these may look. Everybody else is refused. */
    readers: z.array(text).default([]),
  })
  .refine(({ admins, readers }) => admins.length + readers.length > 0, {
    // With a path, so that the message does not show the whole map and its secret.
    path: ["admins"],
    message: "at least one group, here or in readers",
  });
