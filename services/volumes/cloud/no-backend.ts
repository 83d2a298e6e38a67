import { BadRequest } from "../bad-request";
import type { Backend, CloudSnapshot, CloudVolume } from "./backend";

/** For clusters without block storage. It has no volumes, and rejects creating one. */
export class NoBackend implements Backend {
  constructor(readonly server: string) {}

  check(): never {
    throw new BadRequest(
      "this cluster has no block storage, and so no volumes: keep the data on the shared volume, /mnt/gv0",
    );
  }

  find = async (): Promise<undefined> => undefined;
  list = async (): Promise<CloudVolume[]> => [];
  snapshots = async (): Promise<CloudSnapshot[]> => [];
  create = async (): Promise<never> => this.check();
  remove = this.create;
  attach = this.create;
  recordFormat = this.create;
  detach = this.create;
  forceDetach = this.create;
  grow = this.create;
  snapshot = this.create;
  removeSnapshot = this.create;
}
