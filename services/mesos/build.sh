#!/bin/bash
# build.sh <libmesos.so> <folder>: builds the master and agent, and bundles their libraries. The machine must provide
# glibc 2.34 and GCC 11's libstdc++ or later, as Debian 12 and Ubuntu 22.04 do.
# Packages: binutils g++ libcurl3-gnutls libsasl2-2 libsasl2-modules
set -euo pipefail

library=$(realpath "$1") out=$(realpath -m "$2")
cd "$(dirname "$0")"
mkdir -p "$out"/{sasl2,libexec}
strip --strip-unneeded "$library" -o "$out/libmesos.so"

gcc -shared -fPIC -O1 library/shim.c -o "$out/libshim.so" -Wl,--version-script=library/shim.map \
  -Wl,--no-as-needed -l:libcurl-gnutls.so.4
for name in libcurl.so.4 libssl.so.1.0.0 libcrypto.so.1.0.0 libapr-1.so.0 libsvn_delta-1.so.1 libsvn_subr-1.so.1; do
  ln -sf libshim.so "$out/$name"
done

# Hidden visibility keeps libmesos from binding to the launchers' vtables instead of its own.
objects=$(mktemp -d)
trap 'rm -rf "$objects"' EXIT
export objects
printf '%s\n' launchers/*.cpp | xargs -P "$(nproc)" -I{} bash -euc \
  'g++ -std=c++17 -O1 -Wall -fvisibility=hidden -c {} -o "$objects/$(basename {} .cpp).o"'

# Lazy binding, because some symbols of libmesos are missing. DT_RPATH applies to transitive libraries (unlike
# DT_RUNPATH), and is not inherited by the agent's children (unlike LD_LIBRARY_PATH).
link() {
  g++ "${@:2}" -o "$out/$1" -L"$out" -lmesos -l:libsasl2.so.2 \
    -Wl,--as-needed,--unresolved-symbols=ignore-in-shared-libs,-z,lazy,--disable-new-dtags,-rpath,"\$ORIGIN:\$ORIGIN/.."
}
link mesos-master "$objects"/{mesos-master,start,settings}.o
link mesos-agent "$objects"/{mesos-agent,start,settings}.o
link libexec/mesos-containerizer-library "$objects/mesos-containerizer.o"
link libexec/mesos-io-switchboard "$objects/mesos-io-switchboard.o"

# Bundle the remaining libraries, and the SASL plugin that agents authenticate with.
ldd "$out/mesos-agent" | awk '$3 ~ /^\/(usr\/)?lib/ {print $3}' \
  | grep -vE '/lib(c|m|dl|rt|pthread|resolv|stdc\+\+|gcc_s)\.so' | xargs cp -L -t "$out"
cp -L /usr/lib/x86_64-linux-gnu/sasl2/libcrammd5.so "$out/sasl2"
