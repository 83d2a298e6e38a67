import { utils } from "ssh2";

/** A new Ed25519 key in OpenSSH's formats. */
export function generateKeyPair(comment = ""): { public: string; private: string } {
  const pair = utils.generateKeyPairSync("ed25519", { comment });
  // Of one key in 256 ssh2 drops the leading zero byte, and then nobody can read it, ssh2 included.
  return utils.parseKey(pair.private) instanceof Error ? generateKeyPair(comment) : pair;
}
