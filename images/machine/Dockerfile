# A machine for `cloud: docker`: a container that boots systemd and applies user data, like a cloud's virtual machine.
#
# Run contract
#   security capabilities SYS_ADMIN, NET_ADMIN, SYS_PTRACE; seccomp and AppArmor unconfined
#   cgroups  v1: the host's namespace, with /sys/fs/cgroup mounted read-write; v2: a private namespace
#   mounts   tmpfs on /run and /run/lock; volumes on /var/lib/docker and /disk/ssd
#   files    the NoCloud seed in /var/lib/cloud/seed/nocloud
FROM debian:trixie-slim
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      systemd systemd-sysv dbus cloud-init openssh-server docker.io docker-cli iptables iproute2 procps curl e2fsprogs fuse3 sudo \
      glusterfs-server rsyslog rsyslog-openssl \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/* /etc/ssh/ssh_host_*
# The SysV scripts slow down every `systemctl enable`. Geo-replication is unused, and costs glusterd 2 s at each start.
RUN rm -rf /etc/init.d/docker /etc/init.d/glusterd /usr/lib/*/glusterfs/gsyncd /usr/libexec/glusterfs/gsyncd \
# These units need hardware that a container lacks, or would interfere with the host.
 && systemctl mask systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \
      systemd-modules-load.service sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount dev-hugepages.mount \
      dev-mqueue.mount systemd-remount-fs.service systemd-logind.service getty.target console-getty.service tmp.mount \
      systemd-networkd.service systemd-networkd-wait-online.service systemd-resolved.service systemd-timesyncd.service \
      systemd-binfmt.service proc-sys-fs-binfmt_misc.automount sshd-keygen.service \
      apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer man-db.timer motd-news.timer \
 && systemctl disable docker.service docker.socket containerd.service glusterd.service rsyslog.service \
# The cloud-init.service in files/ replaces the package's four stages.
 && mkdir -p /etc/systemd/system-generators && ln -s /dev/null /etc/systemd/system-generators/cloud-init-generator \
# Generators run at every reload, and these units repeat the image build's work at a first boot. Like package versions,
# this tuning belongs to the image, so it is in /usr/lib and reaches only new machines.
 && find /usr/lib/systemd/system-generators -mindepth 1 ! -name '*fstab*' -delete \
 && for unit in ldconfig systemd-journal-catalog-update systemd-sysusers systemd-update-done \
      systemd-tmpfiles-setup-dev-early systemd-tmpfiles-setup-dev; do ln -sf /dev/null /usr/lib/systemd/system/$unit.service; done \
 && truncate -s 0 /etc/machine-id
COPY files/ /
RUN systemctl enable cloud-init.service
STOPSIGNAL SIGRTMIN+3
CMD ["/usr/local/sbin/machine-init"]
