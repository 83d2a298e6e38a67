# `hypervisor` and `qemu` run one guest each, so that the host needs nothing but Docker. The other stages are guests' root
# file systems. cloud-init asks a mock on a test address in `azure`, and reads only the config drive in `openstack`.

FROM debian:trixie-slim AS hypervisor
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends dnsmasq-base e2fsprogs iproute2 user-mode-linux \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY boot-guest bridge-guest make-disk /usr/local/bin/

FROM debian:trixie-slim AS qemu
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      dnsmasq-base e2fsprogs fdisk genisoimage iproute2 qemu-system-x86 qemu-utils socat \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY boot-qemu bridge-guest make-disk /usr/local/bin/

# Debian 13 with systemd, AppArmor, systemd-resolved and an account with sudo.
FROM debian:trixie-slim AS debian
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      apparmor ca-certificates curl dbus e2fsprogs iproute2 kmod libnss-resolve libpam-systemd openssh-server procps sudo \
      systemd-resolved systemd-sysv udev \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
RUN useradd --create-home --shell /bin/bash admin && install -d -o admin -m 0700 /home/admin/.ssh \
 && echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin \
 && systemctl enable systemd-networkd systemd-network-generator \
 && systemctl mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service fstrim.timer getty.target \
 && mkdir -p /etc/systemd/resolved.conf.d \
 && printf '[Resolve]\nFallbackDNS=\nLLMNR=no\nMulticastDNS=no\n' >/etc/systemd/resolved.conf.d/closed.conf \
# Each SSH login would otherwise wait seconds for a user manager.
 && systemctl mask user@.service

# For user-mode Linux, with the packages that Drover would install.
FROM debian AS server
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends docker-cli docker.io fuse3 glusterfs-server iptables \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY --from=hypervisor /usr/lib/uml/modules/ /usr/lib/modules/
# Set-up refuses a server whose running Docker has images.
RUN systemctl disable docker.service docker.socket containerd.service glusterd.service \
 && mkdir -p /var/lib/docker && echo '/dev/ubdb /var/lib/docker ext4 noatime 0 0' >/etc/fstab \
# User-mode Linux has no nftables for IPv4.
 && update-alternatives --set iptables /usr/sbin/iptables-legacy && update-alternatives --set ip6tables /usr/sbin/ip6tables-legacy

# A new server for QEMU, with GRUB and DHCP. It has the archive's oldest kernel, so that `drover patch` finds a new one.
FROM debian AS stock
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends grub-pc-bin grub2-common initramfs-tools zstd \
# A small initrd is built and unpacked much faster under emulation.
 && echo MODULES=list >/etc/initramfs-tools/conf.d/small && printf '%s\n' virtio_pci virtio_blk ext4 >>/etc/initramfs-tools/modules \
 && kernel=$(apt-cache pkgnames linux-image- | grep -- '+deb13-cloud-amd64$' | sort -V | head -n 1) \
 && mkdir -p /tmp/old/DEBIAN \
 && printf 'Package: linux-image-cloud-amd64\nVersion: 0\nArchitecture: amd64\nMaintainer: none\nDescription: old kernel\nDepends: %s\n' \
      "$kernel" >/tmp/old/DEBIAN/control \
 && dpkg-deb --build /tmp/old && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /tmp/old.deb \
 && apt-get clean && rm -rf /tmp/old* /var/lib/apt/lists/*
# Page-table isolation is very slow under emulation.
RUN line='console=ttyS0 mitigations=off init_on_alloc=0' && mkdir -p /boot/grub && cp -r /usr/lib/grub/i386-pc /boot/grub/ \
 && printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX="%s"\n' "$line" >/etc/default/grub \
 && printf 'linux %s root=LABEL=root ro %s\ninitrd %s\nboot\n' /boot/vmlinuz-* "$line" /boot/initrd.img-* >/boot/grub/grub.cfg \
 && grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' -o /boot/grub/i386-pc/core.img biosdisk part_msdos ext2 \
 && echo 'LABEL=root / ext4 errors=remount-ro 0 1' >/etc/fstab \
 && printf '[Match]\nName=en*\n[Network]\nDHCP=ipv4\n' >/etc/systemd/network/50-dhcp.network

FROM stock AS ready
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends docker-cli docker.io fuse3 glusterfs-server iptables \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && systemctl disable docker.service docker.socket containerd.service glusterd.service

# The packages and apt settings that make Debian's cloud images boot as they do.
FROM stock AS cloud
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      cloud-guest-utils cloud-init iptables libnss-myhostname netbase netplan.io unattended-upgrades \
# The first boot installs Docker. These would add minutes to that under emulation.
      containerd criu dbus-user-session docker-buildx docker-cli git glusterfs-client needrestart \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* /etc/systemd/network/50-dhcp.network && ! command -v dockerd
RUN mkdir /etc/apt/mirrors && rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* \
 && for archive in '' -security; do \
      echo "https://deb.debian.org/debian$archive" >/etc/apt/mirrors/debian$archive.list; \
      echo "deb mirror+file:///etc/apt/mirrors/debian$archive.list trixie$archive main" >>/etc/apt/sources.list; done \
 && echo 'apt: { generate_mirrorlists: true }' >/etc/cloud/cloud.cfg.d/01-mirrors.cfg \
 && echo LANG=C.UTF-8 >/etc/default/locale

# The config drive is an IDE CD, whose drivers Debian's full initrd has.
FROM cloud AS openstack
RUN echo 'datasource_list: [ConfigDrive, None]' >/etc/cloud/cloud.cfg.d/99-config-drive.cfg \
 && printf '%s\n' ata_piix sr_mod virtio_net >>/etc/initramfs-tools/modules && update-initramfs -u
# Drover installs these two on a core machine. Their dependencies would take minutes.
RUN sed -i s/https/http/ /etc/apt/mirrors/* && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y glusterfs-server keepalived && dpkg --purge glusterfs-server keepalived \
 && apt-get clean && rm -rf /var/lib/apt/lists/* && sed -i s/http/https/ /etc/apt/mirrors/*
COPY seal-runc /usr/local/sbin/
RUN ln -s /run/sealed-runc /usr/local/sbin/runc \
 && printf '[Service]\nExecStart=seal-runc\n' >/etc/systemd/system/seal-runc.service \
 && systemctl add-wants multi-user.target seal-runc.service

FROM cloud AS azure
RUN sed -i s/https/http/ /etc/apt/mirrors/* && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends azure-vm-utils waagent \
 && apt-get clean && rm -rf /var/lib/apt/lists/* && sed -i s/http/https/ /etc/apt/mirrors/* \
# These are the addresses of ../azure/addresses.ts.
 && grep -rlE --include='*.py' '169\.254\.169\.254|168\.63\.129\.16' /usr/lib/python3 >/tmp/moved \
 && xargs sed -i 's/169\.254\.169\.254/10.79.77.201/g; s/168\.63\.129\.16/10.79.77.200/g' </tmp/moved \
 && python3 -m compileall -q -f -i /tmp/moved \
# The guest agent's unit keeps its place in the boot order.
 && mkdir /etc/systemd/system/walinuxagent.service.d \
 && printf '[Unit]\nConditionVirtualization=\n[Service]\nExecStart=\nExecStart=/usr/local/sbin/run-extension\n' \
      >/etc/systemd/system/walinuxagent.service.d/mock.conf \
# Only a real Azure machine has the disks that this program would ask the metadata service about.
 && rm -f /usr/sbin/azure-vm-utils-selftest
COPY run-extension /usr/local/sbin/

# A developer's computer, with Debian sid's Docker and AppArmor. A mirror's copy of sid's index expires within a week.
FROM stock AS workstation
RUN echo 'deb [check-valid-until=no] http://deb.debian.org/debian sid main' >/etc/apt/sources.list.d/sid.list && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends apparmor docker-buildx docker-cli docker.io git \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /etc/apt/sources.list.d/sid.list \
 && mkdir -p /etc/docker && echo '{ "features": { "containerd-snapshotter": true } }' >/etc/docker/daemon.json \
 && usermod --append --groups docker admin
