import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod";
import type { CloudHttp } from "../http-call";

const metadataUrl = "http://169.254.169.254/openstack/latest/meta_data.json";

/** libvirt sets the firmware's UUID to Nova's server id. */
const firmwareFile = "sys/class/dmi/id/product_uuid";

/**
 * Nova's id of this machine, from the metadata service or else from the firmware.
 * @param root the parent of /sys
 * @throws Error with the reason for each source
 */
export async function ownServerId(http: CloudHttp, url: string = metadataUrl, root = "/"): Promise<string> {
  try {
    const { body } = await http.call({ volume: "-", method: "GET", url });
    return z.object({ uuid: z.string() }).parse(body).uuid;
  } catch (error) {
    const text = await readFile(join(root, firmwareFile), "utf8").catch(() => "");
    const id = z.uuid().safeParse(text.trim().toLowerCase());
    if (id.success) return id.data;
    throw new Error(`cannot determine this server's id: no /${firmwareFile}, and ${(error as Error).message}`);
  }
}
