/** Waits for dpkg's lock, which unattended upgrades may hold after a first boot. */
const apt = "apt-get -qy -o DPkg::Lock::Timeout=300";

/**
 * Shell functions for Debian packages. A reboot or a timeout can interrupt dpkg, and apt then refuses to work until that
 * is repaired. dpkg lists such packages and their programs may exist, so only the state `installed` counts.
 *
 * is_unfinished [package…]: succeeds if one of the packages, or any, is between two states.
 * finish_packages: completes an interrupted installation, and never removes a package.
 * install_packages package… [option…]: does that, and installs what is missing.
 */
export const packageFunctions = `export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
is_unfinished() { dpkg-query --show --showformat '\${db:Status-Abbrev}\\n' "$@" 2>/dev/null | grep -qE '^.([HUFWt]|.R)'; }
half_unpacked() { dpkg-query --show --showformat '\${db:Status-Abbrev} \${binary:Package}\\n' | awk '/^i(H|.R)/ { print $NF }'; }
is_interrupted() { [ -n "$(ls /var/lib/dpkg/updates)" ] || is_unfinished; }
# The output is captured, so that a lost connection cannot interrupt dpkg again.
quietly() { output=$("$@" 2>&1 </dev/null) || { printf '%s\\n' "$output" | tail -n 20 >&2; return 1; }; }
finish_packages() {
  is_interrupted || return 0
  # Another installation may still be running, and only apt can wait for it.
  ${apt} check >/dev/null 2>&1 || true
  is_interrupted || return 0
  echo "finishing an interrupted package installation" || true
  # This fails for packages whose dependencies are not unpacked yet. apt completes those.
  dpkg --force-confdef --force-confold --configure --pending >/dev/null 2>&1 </dev/null || true
  is_interrupted || return 0
  quietly ${apt} update || true
  fix="${apt} -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold install --fix-broken --no-remove"
  # By itself, apt leaves a half-unpacked package as it is. Naming it fails while dependencies are missing.
  [ -z "$(half_unpacked)" ] || quietly $fix --reinstall $(half_unpacked) 2>/dev/null || true
  quietly $fix && { [ -z "$(half_unpacked)" ] || quietly $fix --reinstall $(half_unpacked); }
}
install_packages() {
  # A broken package of the machine's owner matters only if something must be installed.
  finish_packages || true
  missing=
  for name; do
    case $name in -*) continue ;; esac
    [ "$(dpkg-query --show --showformat '\${db:Status-Status}' "$name" 2>/dev/null)" = installed ] || missing="$missing $name"
  done
  [ -n "$missing" ] || return 0
  echo "installing$missing" || true
  quietly ${apt} update && quietly ${apt} install "$@"
}
`;

/** Shell lines that install packages. @param words their names, and options of `apt-get install` */
export function installPackages(...words: string[]): string {
  return `${packageFunctions}install_packages ${words.join(" ")}\n`;
}
