# nginx that serves the cluster's configuration, optionally overlaid from a git repository.
#
# Each configuration directory is served as files, and as an archive for clients that need it atomically:
# /named/named.conf and /named.tar.gz. Archives are reproducible, so every server returns the same bytes.
#
# Run contract
#   env      CONFIG_LISTEN 10.0.0.1:8090 (default 0.0.0.0:8090)
#            CONFIG_GIT_URL (optional; https://, http://, git:// or file://; user:password@ percent-encoded), CONFIG_GIT_REF main, CONFIG_GIT_INTERVAL_SECONDS 30
#            CONFIG_READERS_FILE (optional): an htpasswd file of the only users who may read
#   mounts   /config: the rendered configuration, one directory per service (/config/named/named.conf);
#            a directory of the same name in the repository replaces it
#   ports    CONFIG_LISTEN; host network
#   user     www-data (the image's own); no capability
#   health   GET /_health: 200
FROM debian:trixie-slim

# git depends on Perl and its manual, which none of the commands in serve-config need.
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends ca-certificates libcurl3t64-gnutls libexpat1 nginx-light \
 && cd /tmp && apt-get download -qq git && dpkg --install --force-depends git_*.deb \
 && ! ldd /usr/bin/git /usr/lib/git-core/git-remote-http | grep "not found" \
 && apt-get clean && rm -rf /var/lib/apt/lists/* git_*.deb \
 && install -d -o www-data -g www-data /config /srv /srv/releases /srv/nginx

COPY serve-config answer-git /usr/local/bin/
USER www-data
ENTRYPOINT ["serve-config"]
