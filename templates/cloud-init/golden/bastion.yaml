#cloud-config
hostname: bastion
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
      mkdir -p /disk/ssd/data /disk/ssd/log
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
      TimeoutStartSec=3600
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
