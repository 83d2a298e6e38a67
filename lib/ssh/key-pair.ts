import { utils } from "ssh2";

/** A new Ed25519 key in OpenSSH's formats. */
export function generateKeyPair(comment = ""): { public: string; private: string } {
  const pair = utils.generateKeyPairSync("ed25519", { comment });
  // For one key in 256, ssh2 drops the leading zero byte, which makes the key unreadable.
  return utils.parseKey(pair.private) instanceof Error ? generateKeyPair(comment) : pair;
}
