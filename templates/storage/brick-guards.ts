import type { ConfigPart } from "../machine/config";
import { brickGuard } from "./brick-guard";
import { guardPart } from "./guard";
import { inodeGuard } from "./inode-guard";
import { portGuard } from "./port-guard";

/** The guards of a server that has a brick. They do nothing until the volume exists. */
export function brickGuards(volume: string, brickFolder: string): ConfigPart[] {
  return [
    guardPart(portGuard, [brickFolder]),
    guardPart(brickGuard, [volume, brickFolder]),
    guardPart(inodeGuard, [volume, brickFolder, "/var/lib/glusterd"]),
  ];
}
