import { expect, it } from "vitest";
import { archiveOf } from "../../plugins/drover/machine-config/archive";
import { bootPart } from "../cloud-init/boot";
import { inMachine, placeFiles } from "../cloud-init/test/in-machine";

/** Kills dpkg in a maintainer script while it installs `app` and `library`, on which `app` depends. */
const interruptedIn = (killer: string, script: string) => String.raw`set -e
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; mkdir /srv/archive; cd /srv/archive
echo 'deb [trusted=yes] copy:/srv/archive ./' >/etc/apt/sources.list.d/test.list
mkdir -p app/DEBIAN library/DEBIAN
printf '#!/bin/sh\n[ -e /tmp/killed ] || { touch /tmp/killed; kill -KILL $PPID; }\n' >${killer}/DEBIAN/${script}
chmod 755 ${killer}/DEBIAN/${script}
echo 'Depends: library' >app/DEBIAN/control
for name in app library; do
  printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n' $name >>$name/DEBIAN/control
  dpkg-deb --build $name $name.deb >/dev/null
  cat $name/DEBIAN/control
  printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' $name $(stat -c %s $name.deb) $(sha256sum <$name.deb | cut -c-64)
done >Packages
(dpkg --force-unsafe-io --install app.deb library.deb || true) >/dev/null 2>&1
[ -e /tmp/killed ]
`;

const states = `dpkg-query --show --showformat '\${Package} \${db:Status-Status}\\n' app library; dpkg --audit`;

const boot = `${placeFiles(bootPart({}).files ?? [])}drover-boot`;
const update =
  "mkdir -p /var/lib/drover/config/current /tmp/new; cd /tmp/new; base64 -d | tar -x; touch /var/lib/drover/config/current/manifest; ./configure prepare";

it.concurrent.each([
  ["a boot", "configured", boot, interruptedIn("library", "postinst")],
  ["a boot", "unpacked", boot, interruptedIn("library", "preinst")],
  ["an update", "configured", update, interruptedIn("library", "postinst")],
  ["an update", "unpacked", update, interruptedIn("app", "preinst")],
])("%s finishes an installation that was killed while a package was %s", async (_what, _when, repair, interrupt) => {
  const archive = await archiveOf({ parts: [{ name: "app", packages: ["app"] }], serial: 1, neighbour: "10.77.0.10" });
  const { status, output } = await inMachine(`${interrupt}${repair}\n${states}`, archive.toString("base64"));
  expect(output).toBe("finishing an interrupted package installation\napp installed\nlibrary installed\n");
  expect(status).toBe(0);
});
