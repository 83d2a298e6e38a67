#cloud-config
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
      mkdir -p /disk/ssd/data /disk/ssd/log
      export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
      is_unfinished() { dpkg-query --show --showformat '${db:Status-Abbrev}\n' "$@" 2>/dev/null | grep -qE '^.([HUFWt]|.R)'; }
      half_unpacked() { dpkg-query --show --showformat '${db:Status-Abbrev} ${binary:Package}\n' | awk '/^i(H|.R)/ { print $NF }'; }
      is_interrupted() { [ -n "$(ls /var/lib/dpkg/updates)" ] || is_unfinished; }
      # The output is captured, so that a lost connection cannot interrupt dpkg again.
      quietly() { output=$("$@" 2>&1 </dev/null) || { printf '%s\n' "$output" | tail -n 20 >&2; return 1; }; }
      finish_packages() {
        is_interrupted || return 0
        # Another installation may still be running, and only apt can wait for it.
        apt-get -qy -o DPkg::Lock::Timeout=300 check >/dev/null 2>&1 || true
        is_interrupted || return 0
        echo "finishing an interrupted package installation" || true
        # This fails for packages whose dependencies are not unpacked yet. apt completes those.
        dpkg --force-confdef --force-confold --configure --pending >/dev/null 2>&1 </dev/null || true
        is_interrupted || return 0
        quietly apt-get -qy -o DPkg::Lock::Timeout=300 update || true
        fix="apt-get -qy -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold install --fix-broken --no-remove"
        # By itself, apt leaves a half-unpacked package as it is. Naming it fails while dependencies are missing.
        [ -z "$(half_unpacked)" ] || quietly $fix --reinstall $(half_unpacked) 2>/dev/null || true
        quietly $fix && { [ -z "$(half_unpacked)" ] || quietly $fix --reinstall $(half_unpacked); }
      }
      install_packages() {
        # A broken package of the machine's owner matters only if something must be installed.
        finish_packages || true
        missing=
        for name; do
          case $name in -*) continue ;; esac
          [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$name" 2>/dev/null)" = installed ] || missing="$missing $name"
        done
        [ -n "$missing" ] || return 0
        echo "installing$missing" || true
        quietly apt-get -qy -o DPkg::Lock::Timeout=300 update && quietly apt-get -qy -o DPkg::Lock::Timeout=300 install "$@"
      }
      finish_packages || true
      # Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
      if ! command -v dockerd >/dev/null || ! command -v docker >/dev/null || is_unfinished docker.io docker-cli; then
        install_packages docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
      fi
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
  - path: /etc/systemd/system/drover-boot.service.d/keys.conf
    content: |
      [Service]
      ExecStartPre=-/bin/sh -c '[ -s /etc/drover/fetch-config/key ] || systemctl start --no-block --job-mode=ignore-dependencies walinuxagent.service'
      ExecStartPre=/bin/sh -c 'until [ -s /etc/drover/fetch-config/key ]; do sleep 0.5; done'
    permissions: "0644"
  - path: /usr/local/sbin/drover-fetch-config
    content: |
      #!/bin/bash
      set -eu
      at=/var/lib/drover/config
      systemctl is-active --quiet drover-boot.service
      install -d -m 0700 $at
      status=1
      serial() { awk '$1 == "serial" { newest = $2 } END { print newest ? newest : 0 }' "$1" 2>/dev/null || echo 0; }
      for core in 10.77.0.10 10.77.0.11 10.77.0.12; do
        ssh="ssh -n -F none -p 8089 -l drover -i /etc/drover/fetch-config/key -o BatchMode=yes -o IdentitiesOnly=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 -o StrictHostKeyChecking=yes -o HostKeyAlias=drover-core -o UserKnownHostsFile=/etc/drover/fetch-config/known_hosts -o GlobalKnownHostsFile=/dev/null -o UpdateHostKeys=no -o LogLevel=QUIET $core"
        ask() { $ssh config pool_slave "$(hostname -s)" "$(serial $at/current/manifest)" "$(cat $at/rejected 2>/dev/null || echo 0)"; }
        ask >$at/fetched.tar || continue
        status=0
        [ -s $at/fetched.tar ] || continue
        rm -rf $at/fetched
        mkdir $at/fetched
        tar -x -m -f $at/fetched.tar -C $at/fetched
        # An update is applying a newer one.
        [ "$(serial $at/fetched/manifest)" -ge "$(serial $at/undo/manifest)" ] || continue
        DROVER_IMAGE_SOURCE="$ssh image" $at/fetched/configure catch-up 600 || status=1
        ask >/dev/null || true
      done
      rm -rf $at/fetched $at/fetched.tar
      [ -e $at/current ] && exit $status
    permissions: "0755"
  - path: /etc/systemd/system/drover-fetch-config.service
    content: |
      [Unit]
      Description=Fetch this slave's configuration when it is behind
      After=drover-boot.service network-online.target

      [Service]
      ExecStart=/bin/sh -c 'while true; do if /usr/local/sbin/drover-fetch-config; then sleep 60; else sleep 5; fi; done'
      Restart=always

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
runcmd:
  - - systemctl
    - enable
    - --now
    - --no-block
    - drover-boot.service
    - drover-fetch-config.service
