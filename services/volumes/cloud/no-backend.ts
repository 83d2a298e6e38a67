import { BadRequest } from "../bad-request";
import type { Backend, CloudSnapshot, CloudVolume } from "./backend";

/** Where there is no block storage: whoever asks for a volume is told so, and there never is one to do anything to. */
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
