import { chmod, chown } from "node:fs/promises";

/** The gid of `haproxy`, in both images/haproxy and the official image. */
const workersGroup = 99;

/** Grants write access to a file or socket to HAProxy's workers, and to no other account. */
export async function letWorkersWrite(path: string): Promise<void> {
  await chown(path, -1, workersGroup);
  await chmod(path, 0o620);
}
