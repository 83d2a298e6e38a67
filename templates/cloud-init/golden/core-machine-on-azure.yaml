#cloud-config
hostname: ops100
manage_etc_hosts: false
apt:
  primary:
    - arches:
        - default
      uri: http://apt.example.org/debian
  security:
    - arches:
        - default
      uri: http://apt.example.org/debian-security
  http_proxy: http://proxy.example.org:3128
  https_proxy: http://proxy.example.org:3128
groups:
  - docker
users:
  - name: drover
    groups:
      - docker
    shell: /bin/bash
    lock_passwd: true
    sudo: ALL=(ALL) NOPASSWD:ALL
    ssh_authorized_keys:
      - ssh-ed25519 AAAA drover
ssh_pwauth: false
ssh_genkeytypes:
  - ed25519
  - rsa
ssh:
  emit_keys_to_console: false
disable_root: true
mounts:
  - - ephemeral0
write_files:
  - path: /etc/ssh/sshd_config.d/50-drover.conf
    content: |
      PasswordAuthentication no
      KbdInteractiveAuthentication no
      PermitRootLogin no
      X11Forwarding no
      AllowUsers drover
      MaxStartups 64
      MaxSessions 64
    permissions: "0644"
  - path: /usr/local/sbin/drover-boot
    content: |
      #!/bin/sh
      set -eu
      if grep -qs '^12' /etc/debian_version && command -v update-grub >/dev/null && [ ! -e /var/lib/drover/kernel ]; then
        mkdir -p /etc/default/grub.d /var/lib/drover
        echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX cgroup_enable=memory swapaccount=1 systemd.unified_cgroup_hierarchy=0"' > /etc/default/grub.d/90-drover.cfg
        update-grub
        touch /var/lib/drover/kernel
        systemctl reboot
        exit 0
      fi
      if ! mountpoint -q /disk/ssd; then
        disk=
        for second in $(seq 300); do
          for candidate in /dev/disk/azure/scsi1/lun0 /dev/disk/azure/data/by-lun/0; do
            if [ -b "$candidate" ]; then disk=$candidate; break 2; fi
          done
          sleep 1
        done
        [ -n "$disk" ] || { echo "no data disk: none of /dev/disk/azure/scsi1/lun0 /dev/disk/azure/data/by-lun/0 appeared in 300 s" >&2; exit 1; }
        blkid "$disk" >/dev/null || mkfs.ext4 -q -m 1 -L drover-data "$disk"
        mkdir -p /disk/ssd
        id=$(blkid -s UUID -o value "$disk")
        grep -q "$id" /etc/fstab || echo "UUID=$id /disk/ssd ext4 defaults,nofail,noatime 0 2" >> /etc/fstab
        mount /disk/ssd
      fi
      mkdir -p /disk/ssd/data /disk/ssd/log
      # Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
      command -v dockerd >/dev/null && command -v docker >/dev/null || {
        apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300 docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
      }
    permissions: "0755"
  - path: /etc/systemd/system/drover-boot.service
    content: |
      [Unit]
      Description=Finish setting up this machine
      After=network-online.target
      Wants=network-online.target

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/usr/local/sbin/drover-boot
      TimeoutStartSec=1200
      Restart=on-failure
      RestartSec=10

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
runcmd:
  - - systemctl
    - enable
    - --now
    - --no-block
    - drover-boot.service
