import { type HostImage, hostImageNames, type LocalSetUp } from "../../components/local-setup";
import { tryExec } from "../host/exec";

type HostImages = NonNullable<LocalSetUp["hostImages"]>;

/** The entries of an earlier set-up. Releases without them ran every image under its own tag. */
export function previousHostImages({ hostImages, images }: Partial<LocalSetUp>): HostImages {
  if (hostImages) return hostImages;
  return Object.fromEntries(hostImageNames.flatMap((name) => (images?.[name] ? [[name, { tag: images[name] }]] : [])));
}

async function areSameImage(first: string, second: string): Promise<boolean> {
  const ids = await tryExec("docker", ["image", "inspect", "-f", "{{.Id}}", first, second]);
  return ids !== undefined && new Set(ids.trim().split("\n")).size === 1;
}

/**
 * Keeps the earlier tag of each image whose new tag names the same image. Docker's provider replaces a container when
 * its tag changes, and replacing the load balancer drops requests. The images must be built.
 */
export async function resolveHostImages({ hostImages, images }: LocalSetUp): Promise<HostImages> {
  const entries = hostImageNames.map(async (name): Promise<[string, HostImage]> => {
    const current = images[name] ?? "";
    const earlier = hostImages?.[name]?.tag ?? current;
    const isKept = earlier !== current && (await areSameImage(earlier, current));
    return [name, { tag: isKept ? earlier : current, sameAs: current }];
  });
  return Object.fromEntries(await Promise.all(entries));
}
