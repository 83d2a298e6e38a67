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
      nameserver 203.0.113.53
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
  - path: /usr/local/sbin/drover-docker-mtu
    content: |
      #!/bin/sh
      set -eu
      mtu=1500
      for link in $(ip -o -4 address show | cut -d ' ' -f 2 | grep -vE '^(docker[0-9]|br-[0-9a-f]{12}$)'); do
        found=$(ip -o link show dev "$link" | sed 's/.* mtu \([0-9]*\).*/\1/')
        [ "$found" -ge "$mtu" ] || mtu=$found
      done
      current=$(sed -n 's/^  "mtu": \([0-9]*\),$/\1/p' "$1")
      [ "${current:-1500}" != "$mtu" ] || exit 0
      { printf '{\n  "mtu": %s,\n' "$mtu"; sed '1d; /^  "mtu": /d' "$1"; } >"$1.new"
      sync "$1.new"
      mv "$1.new" "$1"
    permissions: "0755"
  - path: /etc/systemd/system/docker.service.d/30-mtu.conf
    content: |
      [Service]
      ExecStartPre=-/usr/local/sbin/drover-docker-mtu /etc/docker/daemon.json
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
  - path: /etc/keepalived/keepalived.conf
    content: |
      global_defs {
        enable_script_security
        script_user root
      }
      vrrp_script front_proxy {
        script "/usr/local/sbin/drover-front-proxy-healthy"
        interval 2
        timeout 3
        fall 2
        rise 2
        weight -100
      }
      vrrp_instance front_door {
        state BACKUP
        interface @INTERFACE@
        virtual_router_id 51
        priority 199
        advert_int 1
        unicast_src_ip 10.77.0.10
        unicast_peer {
          10.77.0.11
          10.77.0.12
        }
        virtual_ipaddress {
          10.77.0.2/32
        }
        track_script {
          front_proxy
        }
      }
    permissions: "0600"
  - path: /usr/local/sbin/drover-front-proxy-healthy
    content: |
      #!/bin/bash
      exec 3<>/dev/tcp/10.77.0.10/80 || exit 1
      printf 'GET /_drover/serving HTTP/1.0\r\nHost: 10.77.0.10\r\n\r\n' >&3
      timeout 2 head -n 1 <&3 | grep -q ' 200'
    permissions: "0755"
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
          for candidate in /dev/disk/by-id/virtio-0123; do
            if [ -b "$candidate" ]; then disk=$candidate; break 2; fi
          done
          sleep 1
        done
        [ -n "$disk" ] || { echo "no data disk: none of /dev/disk/by-id/virtio-0123 appeared in 300 s" >&2; exit 1; }
        blkid "$disk" >/dev/null || mkfs.ext4 -q -m 1 -L drover-data "$disk"
        mkdir -p /disk/ssd
        id=$(blkid -s UUID -o value "$disk")
        grep -q "$id" /etc/fstab || echo "UUID=$id /disk/ssd ext4 defaults,nofail,noatime 0 2" >> /etc/fstab
        mount /disk/ssd
      fi
      mkdir -p /disk/ssd/data /disk/ssd/log
      route=$(ip -4 -o route get 10.77.0.10)
      address=$(echo "$route" | sed 's/.* src \([0-9.]*\).*/\1/')
      interface=$(ip -4 -o address show to "$address" | awk '{ print $2; exit }')
      zone=
      if grep -q @ZONE@ /etc/keepalived/keepalived.conf; then zone=$(python3 -c 'import urllib.request as r
      q = r.Request("http://169.254.169.254/metadata/instance/compute/zone?api-version=2021-02-01&format=text", headers={"Metadata": "true"})
      print(r.build_opener(r.ProxyHandler({})).open(q, timeout=5).read().decode() or "none")'); fi
      sed -i "s/@HOSTNAME@/$(hostname)/g; s/@ADDRESS@/$address/g; s/@ZONE@/$zone/g; s/@INTERFACE@/$interface/g" /etc/keepalived/keepalived.conf
      # Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
      command -v dockerd >/dev/null && command -v docker >/dev/null || {
        apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300 docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
      }
      dpkg -s keepalived >/dev/null 2>&1 || {
        apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300 keepalived
      }
      systemctl enable drover-resolver.service docker.service drover-grow-data-disk.timer
      systemctl start drover-resolver.service docker.service
      systemctl start --no-block drover-grow-data-disk.timer
    permissions: "0755"
runcmd:
  - - systemctl
    - enable
    - --now
    - --no-block
    - drover-boot.service
