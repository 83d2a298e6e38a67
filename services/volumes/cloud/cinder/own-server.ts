import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod";
import type { CloudHttp } from "../http-call";

const metadataUrl = "http://169.254.169.254/openstack/latest/meta_data.json";

/** libvirt sets the firmware's UUID to Nova's server id. */
const firmwareFolder = "sys/class/dmi/id";

/** The product names by which cloud-init recognizes such a machine. A bare-metal server has its own name and UUID. */
const novaProducts = ["OpenStack Nova", "OpenStack Compute"];

/**
 * Nova's id of this machine, from the firmware or the metadata service, which some networks lack.
 * @param root the parent of /sys
 * @throws Error with the reason for each source
 */
export async function ownServerId(http: CloudHttp, url: string = metadataUrl, root = "/"): Promise<string> {
  const read = async (name: string) =>
    (await readFile(join(root, firmwareFolder, name), "utf8").catch(() => "")).trim();
  const id = z.uuid().safeParse((await read("product_uuid")).toLowerCase());
  if (id.success && novaProducts.includes(await read("product_name"))) return id.data;
  try {
    const { body } = await http.call({ volume: "-", method: "GET", url });
    return z.object({ uuid: z.string() }).parse(body).uuid;
  } catch (error) {
    if (id.success) return id.data;
    throw new Error(
      `cannot determine this server's id: no /${firmwareFolder}/product_uuid, and ${(error as Error).message}`,
    );
  }
}
