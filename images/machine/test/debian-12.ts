import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";

/** Builds the machine image on Debian 12, which existing machines run. @returns its tag */
export async function buildDebian12Machine(): Promise<string> {
  const tag = "drover-test/machine-debian-12";
  const context = await mkdtemp(join(tmpdir(), "drover-machine-"));
  try {
    await cp(join(__dirname, "..", "files"), join(context, "files"), { recursive: true });
    const dockerfile = await readFile(join(__dirname, "..", "Dockerfile"), "utf8");
    await writeFile(join(context, "Dockerfile"), dockerfile.replace("trixie", "bookworm").replace(" docker-cli", ""));
    await docker("build", "--quiet", "--network", "host", "--tag", tag, context);
  } finally {
    await rm(context, { recursive: true });
  }
  return tag;
}
