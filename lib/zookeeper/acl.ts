import { createHash } from "node:crypto";
import { ACL, Id, Permission } from "node-zookeeper-client";
import { type Credentials, formatCredentials } from "../credentials";

const everybody = new Id("world", "anyone");

/** The ACL of new nodes: creator only with digest credentials, otherwise open. */
export function nodeAcl(hasCredentials: boolean): ACL[] {
  return [new ACL(Permission.ALL, hasCredentials ? new Id("auth", "") : everybody)];
}

/** Grants all permissions to the owners. @param isPublic also grants read access to everyone */
export function ownersAcl(owners: readonly Credentials[], isPublic: boolean): ACL[] {
  const idOf = (owner: Credentials) =>
    new Id("digest", `${owner.user}:${createHash("sha1").update(formatCredentials(owner)).digest("base64")}`);
  const owned = owners.map((owner) => new ACL(Permission.ALL, idOf(owner)));
  return isPublic ? [...owned, new ACL(Permission.READ, everybody)] : owned;
}
