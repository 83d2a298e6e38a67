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
# A new container always looks like a system that was just updated, and these would repeat the image build's work.
 && systemctl mask ldconfig.service systemd-journal-catalog-update.service systemd-sysusers.service systemd-update-done.service \
      systemd-tmpfiles-setup-dev-early.service systemd-tmpfiles-setup-dev.service xfs_scrub_all.timer \
 && systemctl disable docker.service docker.socket containerd.service glusterd.service rsyslog.service \
# Generators run at every reload. The cloud-init.service in files/ replaces the four stages that cloud-init's would enable.
 && mkdir -p /etc/systemd/system-generators \
 && for generator in $(ls /usr/lib/systemd/system-generators | grep -v fstab); do ln -s /dev/null /etc/systemd/system-generators/$generator; done \
 && truncate -s 0 /etc/machine-id
COPY files/ /
RUN systemctl enable cloud-init.service
STOPSIGNAL SIGRTMIN+3
CMD ["/usr/local/sbin/machine-init"]
