# HAProxy 3.0 from Debian, with the paths, user and signals of the official image.
#
# Run contract
#   command  haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg (default). With services/edge, which reloads it:
#            haproxy -W -db -S /run/haproxy/master.sock,mode,660 -f /usr/local/etc/haproxy/haproxy.cfg -f <EDGE_ROUTES_DIR>/current/routes.cfg
#   mounts   haproxy.cfg and the certificates it names; with edge: EDGE_ROUTES_DIR (read-only) and /run/haproxy, both shared with it
#   ports    what haproxy.cfg binds; host network on core machines and slaves
#   user     root with capabilities KILL, NET_BIND_SERVICE, SETGID, SETUID; the configuration's `user haproxy` drops the workers to
#            uid 99. Without KILL the master cannot signal old workers, which would keep accepting connections after a reload.
#            Set the user explicitly if the official image may be used instead: that image starts as haproxy
#   stop     SIGUSR1: graceful stop, for at most `hard-stop-after`
#   health   defined by the configuration: GET /_drover/health on the ingress proxy's HTTP port
FROM debian:trixie-slim

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends haproxy \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && groupmod --gid 99 haproxy && usermod --uid 99 haproxy && chown -R haproxy:haproxy /var/lib/haproxy \
 && ln -s /usr/sbin/haproxy /usr/local/sbin/haproxy \
 && mkdir -p /usr/local/etc/haproxy /run/haproxy

STOPSIGNAL SIGUSR1
WORKDIR /var/lib/haproxy
CMD ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]
