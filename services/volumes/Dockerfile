# The Docker volume driver with the file system tools it runs.
FROM debian:trixie-slim
COPY node /usr/local/bin/node
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates e2fsprogs mount util-linux xfsprogs \
 && rm -rf /var/lib/apt/lists/*
COPY volumes.cjs /usr/local/lib/drover/volumes.cjs
ENTRYPOINT ["/usr/local/bin/node", "--max-semi-space-size=2", "/usr/local/lib/drover/volumes.cjs"]
