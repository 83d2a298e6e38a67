# An image registry with two endpoints on one store: reads need no password, and writes need one.
#
# Run contract
#   env      CERTIFICATE_FILE and KEY_FILE of the read endpoint, PEM; WRITERS_FILE, htpasswd lines with bcrypt;
#            PORT0, the write endpoint's port; READERS_FILE (optional), PEM CA certificates that readers' client certificates must chain to
#            Each *_FILE is a path or the content itself
#   mounts   /var/lib/registry: the images
#   ports    5000: HTTPS, read-only; PORT0: HTTP, for writes, behind a proxy that terminates TLS;
#            it also serves POST /_drover/clean-up (lib/registry-clean-up.ts)
#   user     root, so that no other user can change its files on a shared volume; no capabilities
#   health   GET / on both: 200
FROM debian:trixie-slim
COPY node /usr/local/bin/node

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends docker-registry \
 && apt-get clean && rm -rf /var/lib/apt/lists/*

COPY read.yml write.yml /etc/docker/registry/
COPY serve-registry /usr/local/bin/
COPY registry.cjs /usr/local/lib/drover/registry.cjs
ENTRYPOINT ["serve-registry"]
