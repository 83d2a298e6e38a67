import type { Access } from "@drover/lib/access";
import type { OidcSettings } from "@drover/lib/auth-api";

export type Claims = Readonly<Record<string, unknown>>;

/** The texts of a claim. An e-mail address counts once the provider has checked it: elsewhere users type what they like. */
function valuesOf(claims: Claims, name: string): string[] {
  if (name === "email" && claims.email_verified !== true) return [];
  return [claims[name]].flat().filter((value) => typeof value === "string");
}

/** Who somebody is, never by the name of a password's user, and what they may do; undefined: nothing. */
export function userOf(claims: Claims, settings: OidcSettings): { name: string; access: Access | undefined } {
  const [name = claims.sub] = valuesOf(claims, settings.nameClaim);
  const isAmong = (wanted: readonly string[]) =>
    valuesOf(claims, settings.roleClaim).some((each) => wanted.includes(each));
  const access = isAmong(settings.admins) ? "write" : isAmong(settings.readers) ? "read" : undefined;
  return { name: `oidc:${name}`, access };
}
