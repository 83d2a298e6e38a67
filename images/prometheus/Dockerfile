# Prometheus from Debian. It takes the same flags as the official image.
#
# Run contract
#   command  Prometheus' flags
#   mounts   the configuration, and the folder of --storage.tsdb.path
#   user     any
FROM debian:trixie-slim

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends prometheus \
 && apt-get clean && rm -rf /var/lib/apt/lists/*

USER nobody
ENTRYPOINT ["prometheus"]
