# Debian 12's OpenStack services (Zed), with their database and queue. The test configures and starts them.
FROM debian:bookworm-slim AS apis
ENV DEBIAN_FRONTEND=noninteractive
RUN printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d \
 && apt-get update -q \
 && apt-get install -qy --no-install-recommends mariadb-server rabbitmq-server memcached procps curl uwsgi-core \
      uwsgi-plugin-python3 python3-pymysql python3-openstacksdk
# Only unpacked, because the packages' install scripts take minutes and need a running database.
RUN apt-get clean && apt-get install -qy --no-install-recommends --download-only keystone glance-api placement-api nova-api \
      neutron-server neutron-plugin-ml2 cinder-api octavia-api barbican-api qemu-utils \
 && for package in /var/cache/apt/archives/*.deb; do dpkg --fsys-tarfile $package | tar -x --keep-directory-symlink -C /; done \
 && apt-get clean && ldconfig
RUN for service in barbican cinder glance neutron nova; do \
      mkdir -p /etc/$service && find /usr/share/$service-common -name '*paste.ini' -exec cp {} /etc/$service/ \; ; done
COPY without_hardware /usr/lib/python3/dist-packages/without_hardware
COPY without_hardware.egg-info /usr/lib/python3/dist-packages/without_hardware.egg-info
# Octavia signs a certificate for every load balancer.
RUN openssl req -x509 -newkey rsa:2048 -nodes -days 36500 -subj /CN=octavia -keyout /etc/ssl/octavia.key -out /etc/ssl/octavia.pem
CMD ["sleep", "infinity"]

# Adds what a hypervisor and a network node need.
FROM apis AS hypervisor
RUN echo 'deb [check-valid-until=no] http://deb.debian.org/debian bookworm-backports main' >/etc/apt/sources.list.d/backports.list \
 && apt-get update -q \
# Debian 12's own QEMU starts a guest's programs five times slower.
 && apt-get install -qy --no-install-recommends --target-release bookworm-backports qemu-system-x86 qemu-utils \
 && apt-get install -qy --no-install-recommends conntrack dnsmasq-base dnsmasq-utils genisoimage iproute2 ipset iptables \
      iputils-arping ipxe-qemu kmod libvirt-daemon libvirt-daemon-driver-qemu python3-libvirt \
 && apt-get clean
COPY hypervisor/sudo hypervisor/mount.nfs hypervisor/start-hypervisor /usr/sbin/
COPY hypervisor/file_volumes.py /usr/lib/python3/dist-packages/
# This ebtables cannot delete Neutron's rules against ARP spoofing. iptables still checks each packet's source.
RUN ln -sf /bin/true /usr/sbin/ebtables
