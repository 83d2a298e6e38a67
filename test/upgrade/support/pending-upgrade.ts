/** A machine script that installs version 1 of a package, and offers version 2 in a local archive. */
export const offerUpgrade = String.raw`mkdir -p /srv/archive/fix/DEBIAN; cd /srv/archive
for version in 1 2; do
  printf 'Package: fix\nVersion: %s\nArchitecture: all\nMaintainer: test\nDescription: test\n' $version >fix/DEBIAN/control
  dpkg-deb --build fix $version.deb
done
dpkg --install 1.deb
{ cat fix/DEBIAN/control; echo "Filename: ./2.deb"; echo "Size: $(stat -c %s 2.deb)"; echo "SHA256: $(sha256sum <2.deb | cut -c-64)"; } >Packages
echo 'deb [trusted=yes] copy:/srv/archive ./' >/etc/apt/sources.list.d/test.list`;

/** Prints the package's installed version. */
export const installedVersion = "dpkg-query --show fix | cut -f2";
