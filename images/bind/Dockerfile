# BIND 9.20, or Kea 2.6 for DHCP. Pulls its configuration from the config servers and reloads when it changes.
#
# Run contract
#   command  named (default) or kea
#   env      CONFIG_URLS http://10.0.0.1:8090,http://10.0.0.2:8090,… (tried in this order), CONFIG_POLL_SECONDS 30
#   mounts   /var/lib/bind or /var/lib/kea (optional): the last good configuration, and Kea's leases, survive the container
#   ports    53 over UDP and TCP on the addresses in the configuration's networks; Kea 67 over UDP; host network
#   user     root with capabilities CHOWN, KILL, NET_BIND_SERVICE, SETGID, SETUID; named itself runs as bind.
#            Kea needs NET_BIND_SERVICE and NET_RAW only
#   health   rndc status; of Kea: kill -0 $(cat /run/kea/*.pid)
FROM debian:trixie-slim

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends bind9 bind9-utils ca-certificates curl kea-dhcp4-server \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /etc/bind/* \
 && mkdir -p /var/lib/kea /run/kea && chown root:root /var/lib/bind /var/lib/kea /run/kea && chmod 755 /var/lib/bind /var/lib/kea

# In a machine container, the host's AppArmor profiles attach to programs by path, and deny this image's directories.
RUN ln /usr/bin/curl /usr/sbin/named /usr/sbin/kea-dhcp4 /usr/local/bin/

ENV KEA_LOCKFILE_DIR=none KEA_PIDFILE_DIR=/run/kea

COPY follow-config number-subnets /usr/local/bin/
ENTRYPOINT ["follow-config"]
CMD ["named"]
