import type { Access } from "@drover/lib/access";
import type { OidcSettings } from "@drover/lib/auth-api";

export type Claims = Readonly<Record<string, unknown>>;

/** A claim's string values. An email address counts only if verified, because users can often enter any address. */
function valuesOf(claims: Claims, name: string): string[] {
  if (name === "email" && claims.email_verified !== true) return [];
  return [claims[name]].flat().filter((value) => typeof value === "string");
}

/** The user's name, prefixed so that it never collides with a password user, and their access level, if any. */
export function userOf(claims: Claims, settings: OidcSettings): { name: string; access: Access | undefined } {
  const [name = claims.sub] = valuesOf(claims, settings.nameClaim);
  const isAmong = (wanted: readonly string[]) =>
    valuesOf(claims, settings.roleClaim).some((each) => wanted.includes(each));
  const access = isAmong(settings.admins) ? "write" : isAmong(settings.readers) ? "read" : undefined;
  return { name: `oidc:${name}`, access };
}
