# The Docker volume driver with the file system tools it runs.
FROM debian:trixie-slim
COPY node /usr/local/bin/node
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates e2fsprogs mount util-linux xfsprogs \
 && rm -rf /var/lib/apt/lists/*
COPY volumes.cjs /usr/local/lib/drover/volumes.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/usr/local/bin/node", "--max-semi-space-size=2", "/usr/local/lib/drover/volumes.cjs"]
