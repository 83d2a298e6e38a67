import { gunzipSync, gzipSync } from "node:zlib";
import { seal, sealedText, secretsKeyFile, unseal } from "@drover/lib/sealed-secret";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import type { StoredNode } from "./zookeeper-trees";

/** What the cluster's secrets are sealed with; undefined where neither Marathon nor Chronos is Drover's own. */
export async function readSecretsKey(machine: SshTarget): Promise<string | undefined> {
  const connection = await SshConnection.connect(machine);
  try {
    const of = (service: string) => `docker cp ${service}:${secretsKeyFile} - 2>/dev/null`;
    const read = `{ ${of("marathon")} || ${of("chronos")}; } | tar -xOf - || true`;
    return (await connection.exec(read, 30_000)).trim() || undefined;
  } finally {
    connection.close();
  }
}

const gzipMark = 0x1f;

/** A node for a cluster with another key: its secrets are sealed anew. */
export function resealed({ path, data }: StoredNode, before: string, now: string): StoredNode {
  const stored = Buffer.from(data, "base64");
  const isPacked = stored[0] === gzipMark;
  const text = (isPacked ? gunzipSync(stored) : stored).toString("latin1");
  const other = text.replace(sealedText, (secret) => {
    const value = unseal(before, secret);
    return value === undefined ? secret : seal(now, value);
  });
  if (other === text) return { path, data };
  const plain = Buffer.from(other, "latin1");
  return { path, data: (isPacked ? gzipSync(plain) : plain).toString("base64") };
}
