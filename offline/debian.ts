import { existsSync } from "node:fs";
import { rename } from "node:fs/promises";
import type { BuildHost } from "./host";

/** The official slim image omits these too. */
const excluded = ["/usr/share/doc/*", "/usr/share/info/*", "/usr/share/man/*", "/usr/share/locale/*"];

const keyring = "/usr/share/keyrings/debian-archive-keyring.gpg";

/** Listed explicitly, because mmdebstrap omits the security archive of releases that are newer than itself. */
function sources(suite: string): string[] {
  return [
    `deb http://deb.debian.org/debian ${suite} main`,
    `deb http://deb.debian.org/debian ${suite}-updates main`,
    `deb http://deb.debian.org/debian-security ${suite}-security main`,
  ];
}

/** Creates a root file system like that of the image `debian:<suite>-slim`, for hosts that cannot reach a registry. */
export async function bootstrapDebian(host: BuildHost, suite: string, archive: string): Promise<void> {
  if (!existsSync(keyring) || (await host.tryExec("mmdebstrap", ["--version"])) === undefined) {
    host.note("installing mmdebstrap");
    await host.installPackages("mmdebstrap", ["mmdebstrap", "debian-archive-keyring"], "with recommended");
  }
  host.note(`bootstrapping Debian ${suite} with mmdebstrap`);
  const partial = `${archive}.half.tar`;
  const args = [
    ...["--variant=minbase", `--keyring=${keyring}`],
    ...excluded.map((path) => `--dpkgopt=path-exclude=${path}`),
    "--dpkgopt=path-include=/usr/share/doc/*/copyright",
    // As in the official image: no translated descriptions, and no fsync after each file.
    ...['--aptopt=Acquire::Languages "none"', "--dpkgopt=force-unsafe-io"],
    // Like that image, it has no ca-certificates, and installing a package starts no service.
    "--skip=chroot/policy-rc.d",
    `--customize-hook=printf '#!/bin/sh\\nexit 101\\n' | install -m 755 /dev/stdin "$1/usr/sbin/policy-rc.d"`,
    ...[suite, partial, ...sources(suite)],
  ];
  await host.execAsRoot("mmdebstrap", args, { timeoutMs: 10 * 60_000 });
  await rename(partial, archive);
}
