# Chronos, with the interface of upstream's image.
#
# Run contract
#   command  upstream's flags as arguments (--zk_hosts … --master …), or as CHRONOS_<FLAG> variables
#            /chronos/bin/start.sh starts it from a shell, as in upstream's image
#   ports    PORT0: HTTP, overrides --http_port; PORT1 (libmesos) is unused; host network
#   user     any
#   health   GET /ping: 200 if this instance is the leader or can proxy to it
FROM debian:trixie-slim
COPY node /usr/local/bin/node
COPY start.sh /chronos/bin/start.sh
COPY chronos.cjs /usr/local/lib/drover/chronos.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/chronos/bin/start.sh"]
