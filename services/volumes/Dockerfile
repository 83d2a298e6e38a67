# The Docker volume driver with the file system tools it runs, and the restic with which backups read volumes.
FROM debian:trixie-slim
COPY node /usr/local/bin/node
# xfsprogs is only unpacked, because it depends on Python and ICU for xfs_scrub, which the driver does not use.
# An installed package with missing dependencies would break apt in images that extend this one.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates e2fsprogs mount restic util-linux \
      libdevmapper1.02.1 libedit2 libinih1 liburcu8t64 \
 && cd /tmp && apt-get download xfsprogs && dpkg --fsys-tarfile xfsprogs_*.deb \
  | tar -x --keep-directory-symlink -C / --exclude='*scrub*' --exclude=./usr/share/man --exclude=./usr/share/locale \
 && mkdir -p /var/lib/dpkg/status.d \
 && { dpkg --field xfsprogs_*.deb; echo 'Status: install ok installed'; } > /var/lib/dpkg/status.d/xfsprogs \
 && ! ldd /usr/sbin/mkfs.xfs /usr/sbin/xfs_* 2>/dev/null | grep "not found" \
 && apt-get clean && rm -rf /var/lib/apt/lists/* xfsprogs_*.deb
COPY volumes.cjs /usr/local/lib/drover/volumes.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/usr/local/bin/node", "--optimize-for-size", "/usr/local/lib/drover/volumes.cjs"]
