# The route controller (edge): keeps this machine's HAProxy in sync with Marathon. Includes HAProxy to validate routes.
#
# Run contract
#   env      EDGE_ROLE front (omits apps that HAPROXY_GROUP marks as internal) or slave (serves all apps)
#            EDGE_MARATHON_URLS http://10.0.0.1:8080,…   EDGE_DOMAIN cluster.example
#            EDGE_ROUTES_DIR /var/lib/drover/routes, EDGE_HAPROXY_CONFIG /usr/local/etc/haproxy/haproxy.cfg,
#            EDGE_MASTER_SOCKET /run/haproxy/master.sock, EDGE_POLL_SECONDS 30, EDGE_SERVICE_PORTS 10000-20000,
#            EDGE_LISTEN 127.0.0.1:9091, LOG_LEVEL info
#            EDGE_NETWORK 10.0.0.0/24, the cluster's network, whose addresses no VIP can take
#            EDGE_CERTIFICATES for an ingress proxy: JSON (see lib/ingress-certificates.ts) or file:///…
#            EDGE_DOOR for an ingress proxy: JSON (see lib/auth-api.ts) or file:///…
#   mounts   the same paths as HAProxy: EDGE_ROUTES_DIR (read-write), /run/haproxy and haproxy.cfg.
#            Start the edge before HAProxy: it writes the certificates, and empty routes if there are none
#   ports    EDGE_LISTEN: /health (503 when stale), /metrics; host network, like HAProxy's
#   user     root, which owns the sockets; needs only the CHOWN capability, and only with EDGE_DOOR
#   health   bash -c 'exec 3<>/dev/tcp/127.0.0.1/9091; printf "GET /health HTTP/1.0\r\n\r\n" >&3; timeout 3 grep -q "^HTTP/1.1 200" <&3'
FROM debian:trixie-slim
COPY node /usr/local/bin/node

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends haproxy \
 && apt-get clean && rm -rf /var/lib/apt/lists/*

COPY edge.cjs /usr/local/lib/drover/edge.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/usr/local/bin/node", "--optimize-for-size", "--max-old-space-size=128", "/usr/local/lib/drover/edge.cjs"]
