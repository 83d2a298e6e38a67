# `hypervisor` runs one guest, so that the host needs nothing but Docker. `server` is the guest's root file system.

FROM debian:trixie-slim AS hypervisor
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends dnsmasq-base e2fsprogs iproute2 user-mode-linux \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY boot-guest make-disk /usr/local/bin/

# A Debian 13 server with the packages that Drover would install. It has no cloud-init, so nothing asks a metadata service.
FROM debian:trixie-slim AS server
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      apparmor curl dbus docker-cli docker.io e2fsprogs fuse3 glusterfs-server iproute2 iptables kmod libnss-resolve libpam-systemd \
      openssh-server procps sudo systemd-resolved systemd-sysv udev \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY --from=hypervisor /usr/lib/uml/modules/ /usr/lib/modules/
RUN useradd --create-home --shell /bin/bash admin && install -d -o admin -m 0700 /home/admin/.ssh \
 && echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin \
 && systemctl enable systemd-networkd systemd-network-generator \
# Set-up refuses a server whose running Docker has images.
 && systemctl disable docker.service docker.socket containerd.service glusterd.service \
 && systemctl mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service fstrim.timer getty.target \
 && mkdir -p /etc/systemd/resolved.conf.d /var/lib/docker \
 && printf '[Resolve]\nFallbackDNS=\nLLMNR=no\nMulticastDNS=no\n' >/etc/systemd/resolved.conf.d/closed.conf \
 && echo '/dev/ubdb /var/lib/docker ext4 noatime 0 0' >/etc/fstab \
# Each SSH login would otherwise wait seconds for a user manager.
 && systemctl mask user@.service \
# User-mode Linux has no nftables for IPv4.
 && update-alternatives --set iptables /usr/sbin/iptables-legacy && update-alternatives --set ip6tables /usr/sbin/ip6tables-legacy \
 && rm -f /usr/sbin/policy-rc.d && truncate -s 0 /etc/machine-id
