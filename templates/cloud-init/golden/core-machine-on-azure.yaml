#cloud-config
hostname: ops100
fqdn: ops100.drover.localhost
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
      - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFvT6g8mDYVQ0L5bT2rI3m1Zc6Wn9eVxqk2Jt5sYxhQd test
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
  - path: /etc/drover/resolv.conf
    content: |
      nameserver 10.77.0.10
      nameserver 10.77.0.11
      nameserver 168.63.129.16
      search hosts.drover.localhost
      options timeout:1 attempts:2
    permissions: "0644"
  - path: /etc/systemd/system/drover-resolver.service
    content: |
      [Unit]
      Description=Resolve names through the cluster's DNS servers
      Before=docker.service
      After=network.target

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/bin/sh -c '[ ! -L /etc/resolv.conf ] || rm /etc/resolv.conf; cat /etc/drover/resolv.conf > /etc/resolv.conf'

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/docker/daemon.json
    content: |
      {
        "log-driver": "json-file",
        "log-opts": {
          "max-size": "10m",
          "max-file": "3"
        },
        "dns": [
          "10.77.0.10",
          "10.77.0.11",
          "10.77.0.12"
        ],
        "registry-mirrors": [
          "https://mirror.example.org"
        ]
      }
    permissions: "0644"
  - path: /etc/systemd/system/docker.service.d/40-disk.conf
    content: |
      [Unit]
      RequiresMountsFor=/disk/ssd
    permissions: "0644"
  - path: /etc/systemd/system/docker.service.d/50-proxy.conf
    content: |
      [Service]
      Environment="HTTP_PROXY=http://proxy.example.org:3128"
      Environment="HTTPS_PROXY=http://proxy.example.org:3128"
      Environment="NO_PROXY=localhost,127.0.0.1,169.254.169.254,168.63.129.16,10.77.0.0/24,.drover.localhost,.mesos"
    permissions: "0644"
  - path: /etc/systemd/system/drover-registry-login.timer
    content: |
      [Unit]
      Description=Log in to the registry again before the token ends

      [Timer]
      OnActiveSec=0
      OnUnitActiveSec=60min

      [Install]
      WantedBy=timers.target
    permissions: "0644"
  - path: /etc/systemd/system/drover-grow-data-disk.timer
    content: |
      [Unit]
      Description=Check whether the data disk has grown

      [Timer]
      OnActiveSec=0
      OnUnitActiveSec=5min

      [Install]
      WantedBy=timers.target
    permissions: "0644"
  - path: /usr/local/sbin/drover-registry-login
    content: |
      #!/usr/bin/python3
      import json, subprocess, urllib.parse, urllib.request

      server = "drovertest.azurecr.io"
      identity = urllib.request.Request(
          "http://169.254.169.254/metadata/identity/oauth2/token?api-version=2018-02-01"
          "&resource=https%3A%2F%2Fmanagement.azure.com%2F&client_id=00000000-1111-2222-3333-444444444444",
          headers={"Metadata": "true"},
      )
      direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
      token = json.load(direct.open(identity, timeout=30))["access_token"]
      form = urllib.parse.urlencode({"grant_type": "access_token", "service": server, "access_token": token})
      answer = urllib.request.urlopen(f"https://{server}/oauth2/exchange", form.encode(), timeout=30)
      subprocess.run(
          ["docker", "--config", "/root/.docker", "login", server, "-u", "00000000-0000-0000-0000-000000000000", "--password-stdin"],
          input=json.load(answer)["refresh_token"].encode(),
          check=True,
      )
    permissions: "0755"
  - path: /etc/systemd/system/drover-registry-login.service
    content: |
      [Unit]
      Description=Log in to the registry as this machine
      After=docker.service network-online.target
      Wants=network-online.target

      [Service]
      Type=oneshot
      ExecStart=/usr/local/sbin/drover-registry-login
      Restart=on-failure
      RestartSec=10
    permissions: "0644"
  - path: /usr/local/sbin/drover-grow-data-disk
    content: |
      #!/bin/sh
      set -eu
      disk=$(findmnt --noheadings --output SOURCE --mountpoint /disk/ssd)
      rescan=/sys/class/block/$(basename "$disk")/device/rescan
      [ ! -e "$rescan" ] || echo 1 >"$rescan"
      resize2fs "$disk"
    permissions: "0755"
  - path: /etc/systemd/system/drover-grow-data-disk.service
    content: |
      [Unit]
      Description=Grow /disk/ssd to the size of its disk

      [Service]
      Type=oneshot
      ExecStart=/usr/local/sbin/drover-grow-data-disk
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
          for candidate in /dev/disk/azure/scsi1/lun0; do
            if [ -b "$candidate" ]; then disk=$candidate; break 2; fi
          done
          sleep 1
        done
        [ -n "$disk" ] || { echo "no data disk: none of /dev/disk/azure/scsi1/lun0 appeared in 300 s" >&2; exit 1; }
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
      systemctl enable drover-resolver.service docker.service drover-registry-login.timer drover-grow-data-disk.timer
      systemctl start drover-resolver.service docker.service
      systemctl start --no-block drover-registry-login.timer drover-grow-data-disk.timer
    permissions: "0755"
runcmd:
  - - systemctl
    - enable
    - --now
    - --no-block
    - drover-boot.service
