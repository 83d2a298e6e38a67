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
      nameserver 10.77.0.12
      search hosts.drover.localhost
      options timeout:1 attempts:2 rotate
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
  - path: /etc/systemd/system/docker.service.d/50-proxy.conf
    content: |
      [Service]
      Environment="HTTP_PROXY=http://proxy.example.org:3128"
      Environment="HTTPS_PROXY=http://proxy.example.org:3128"
      Environment="NO_PROXY=localhost,127.0.0.1,169.254.169.254,168.63.129.16,10.77.0.0/24,.drover.localhost,.mesos"
    permissions: "0644"
  - path: /etc/systemd/system/drover-host-firewall.service
    content: |
      [Unit]
      Description=Host firewall
      Wants=user.slice tasks.slice
      After=user.slice tasks.slice
      Before=docker.service glusterd.service mesos-agent.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/usr/local/sbin/drover-host-firewall up
      ExecStop=/usr/local/sbin/drover-host-firewall down
      Restart=on-failure
      RestartSec=10

      [Install]
      WantedBy=multi-user.target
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
  - path: /etc/systemd/system/drover-leave.service
    content: |
      [Unit]
      Description=Drain this slave before Azure deletes or restarts it
      After=mesos-agent.service
      StartLimitIntervalSec=0

      [Service]
      EnvironmentFile=/etc/drover/mesos-agent.env
      StateDirectory=drover-leave
      ExecStart=/usr/local/sbin/drover-leave
      Restart=on-failure
      RestartSec=5

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/systemd/system/drover-shared-volume.service
    content: |
      [Unit]
      Description=Shared volume gv0 at /mnt/gv0
      After=network.target drover-resolver.service
      Before=docker.service
      StartLimitIntervalSec=0

      [Service]
      ExecStartPre=/usr/local/sbin/drover-shared-volume guard
      ExecStart=/usr/sbin/glusterfs --no-daemon --process-name=fuse --log-level=WARNING --log-file=- --fuse-mountopts=nodev,nosuid --volfile-server=10.77.0.10 --volfile-server=10.77.0.11 --volfile-server=10.77.0.12 --volfile-id=/gv0 /mnt/gv0
      ExecStartPost=/usr/local/sbin/drover-shared-volume watch $MAINPID
      Restart=always
      RestartSec=1
      LimitNOFILE=65536

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/systemd/system/volumes.service
    content: |
      [Unit]
      Description=Docker volume driver for block volumes
      After=docker.service drover-resolver.service
      Requires=docker.service
      # Retry without limit: its dependencies may start minutes later.
      StartLimitIntervalSec=0

      [Service]
      ExecStartPre=-/usr/bin/docker rm -f volumes
      ExecStartPre=/bin/sh -c "mkdir -p /var/lib/drover/volumes /run/docker/plugins; mountpoint -q /var/lib/drover/volumes || mount --bind /var/lib/drover/volumes /var/lib/drover/volumes; mount --make-rshared /var/lib/drover/volumes; rm -f /run/docker/plugins/drover.sock /run/docker/plugins/rexray.sock"
      ExecStart=/usr/bin/docker run --rm --name volumes --memory 256m --cpus 0.5 --network=host --pid=host --read-only=true --tmpfs=/tmp --security-opt=no-new-privileges --cap-drop=ALL --cap-add=SYS_ADMIN --cap-add=MKNOD --cap-add=SYS_PTRACE --cap-add=KILL --cap-add=DAC_OVERRIDE --cap-add=FOWNER --tmpfs=/run --security-opt=seccomp=unconfined --security-opt=apparmor=unconfined --env-file=/etc/drover/volumes.env --volume=/var/lib/drover/volumes:/var/lib/drover/volumes:rshared --volume=/run/docker/plugins:/run/docker/plugins --volume=/run/docker.sock:/run/docker.sock --device=/dev/loop-control "--device-cgroup-rule=b 7:* rwm" --volume=/var/lib/drover/block-store:/var/lib/drover/block-store drover/volumes:1
      ExecStartPost=/bin/sh -c "timeout 120 sh -c \"until [ -S /run/docker/plugins/rexray.sock ]; do sleep 0.2; done\""
      ExecStop=-/usr/bin/docker stop -t 10 volumes
      Restart=always
      RestartSec=1
      # The first start may have to pull the image.
      TimeoutStartSec=600
      TimeoutStopSec=30

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/systemd/system/mesos-agent.service
    content: |
      [Unit]
      Description=Mesos agent
      After=docker.service drover-resolver.service volumes.service
      Wants=docker.service
      StartLimitIntervalSec=0

      [Service]
      EnvironmentFile=/etc/drover/mesos-agent.env
      ExecStartPre=/bin/sh -c "/usr/local/sbin/drover-mesos-programs drover/mesos:1"
      ExecStartPre=/bin/sh -c "mkdir -p \"$$MESOS_WORK_DIR\" && cd \"$$MESOS_WORK_DIR\" || exit; offer=\"$$MESOS_RESOURCES $$MESOS_ATTRIBUTES\"; [ \"$$(cat offer 2>/dev/null)\" = \"$$offer\" ] || { rm -f meta/slaves/latest; echo \"$$offer\" >offer; sync offer; }"
      ExecStartPre=/bin/sh -c "/usr/local/sbin/drover-shared-volume wait"
      ExecStartPre=/bin/sh -c "docker image inspect drover/registry:1 >/dev/null 2>&1 || docker pull --quiet drover/registry:1 || true"
      ExecStart=/opt/drover/mesos/mesos-agent
      KillMode=process
      Restart=always
      RestartSec=1
      # The first start may have to pull the image.
      TimeoutStartSec=600
      LimitNOFILE=65536

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/systemd/system/edge.service
    content: |
      [Unit]
      Description=Route controller for this slave's HAProxy
      After=docker.service
      Requires=docker.service
      # Retry without limit: its dependencies may start minutes later.
      StartLimitIntervalSec=0

      [Service]
      ExecStartPre=-/usr/bin/docker rm -f edge
      ExecStart=/usr/bin/docker run --rm --name edge --memory 256m --cpus 0.5 --network=host --user=root --read-only=true --tmpfs=/tmp --security-opt=no-new-privileges --cap-drop=ALL --env-file=/etc/drover/edge.env --volume=/etc/drover/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro --volume=/run/drover-haproxy:/run/haproxy --volume=/disk/ssd/data/edge:/var/lib/drover/routes drover/edge:1
      ExecStop=-/usr/bin/docker stop -t 10 edge
      Restart=always
      RestartSec=1
      # The first start may have to pull the image.
      TimeoutStartSec=600
      TimeoutStopSec=30

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /etc/systemd/system/haproxy.service
    content: |
      [Unit]
      Description=Service ports of Marathon's apps
      After=docker.service edge.service
      Requires=docker.service
      # Retry without limit: its dependencies may start minutes later.
      StartLimitIntervalSec=0

      [Service]
      ExecStartPre=-/usr/bin/docker rm -f haproxy
      ExecStartPre=/bin/sh -c "timeout 120 sh -c \"until [ -e /disk/ssd/data/edge/current ]; do sleep 0.2; done\""
      ExecStart=/usr/bin/docker run --rm --name haproxy --memory 512m --cpus 1 --network=host --user=root --read-only=true --tmpfs=/tmp --security-opt=no-new-privileges --cap-drop=ALL --cap-add=KILL --cap-add=NET_BIND_SERVICE --cap-add=SETGID --cap-add=SETUID --volume=/etc/drover/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro --volume=/run/drover-haproxy:/run/haproxy --volume=/disk/ssd/data/edge:/var/lib/drover/routes drover/haproxy:1 haproxy -W -db -S /run/haproxy/master.sock,mode,660 -f /usr/local/etc/haproxy/haproxy.cfg -f /var/lib/drover/routes/current/routes.cfg
      ExecStop=-/usr/bin/docker stop -t 10 haproxy
      Restart=always
      RestartSec=1
      # The first start may have to pull the image.
      TimeoutStartSec=600
      TimeoutStopSec=30

      [Install]
      WantedBy=multi-user.target
    permissions: "0644"
  - path: /usr/local/sbin/drover-host-firewall
    content: |
      #!/bin/sh
      set -eu
      action=$1
      group() { systemctl show --property=ControlGroup --value "$1"; }
      # Atomically deletes the existing rules and, for "up", loads those on standard input.
      load() {
        {
          echo '*mangle'
          $1 -w -t mangle -S | sed -n '/DROVER-/s/^-A/-D/p'
          $1 -w -t mangle -S | sed -n '/DROVER-/s/^-N/-X/p'
          [ "$action" != up ] || cat
          echo COMMIT
        } | $1-restore -w --noflush
      }
      load iptables <<END
      -N DROVER-IN
      -A DROVER-IN -i lo -j RETURN
      -A DROVER-IN -m iprange --src-range 10.77.0.1-10.77.0.19 -j RETURN
      -A DROVER-IN -s 168.63.129.16 -j RETURN
      -A DROVER-IN -p tcp -m multiport --dports 5051,8091,8093,8098 -j DROP
      -A INPUT -p tcp --syn -j DROVER-IN
      -A INPUT -p udp -j DROVER-IN
      -N DROVER-TASKS
      -A DROVER-TASKS -d 169.254.169.254 -j DROP
      -A DROVER-TASKS -d 168.63.129.16 -p tcp -m multiport --dports 80,32526 -j DROP
      -A DROVER-TASKS -p tcp -m multiport --dports 22,2888,3888,8053,8090,8091,8092 -m iprange --dst-range 10.77.0.1-10.77.0.19 -j DROP
      -A DROVER-TASKS -p tcp -m multiport --dports 8095,8096,8097,8098,8099,24007,49152:60999 -m iprange --dst-range 10.77.0.1-10.77.0.19 -j DROP
      -A DROVER-TASKS -p udp -m multiport --dports 8053,8097 -m iprange --dst-range 10.77.0.1-10.77.0.19 -j DROP
      -A DROVER-TASKS -p tcp -m multiport --dports 22,5051,8091,8093,8098 -d 10.77.0.0/24 -j DROP
      -A DROVER-TASKS -p tcp -m multiport --dports 22,5051,8091,8093,8098 -m addrtype --dst-type LOCAL -j DROP
      -A PREROUTING -i docker+ -p tcp --syn -j DROVER-TASKS
      -A PREROUTING -i docker+ -p udp -j DROVER-TASKS
      -A PREROUTING -i br-+ -p tcp --syn -j DROVER-TASKS
      -A PREROUTING -i br-+ -p udp -j DROVER-TASKS
      END
      [ ! -d /proc/sys/net/ipv6 ] || load ip6tables <<END
      -N DROVER-IN
      -A DROVER-IN -i lo -j RETURN
      -A DROVER-IN -p tcp -m multiport --dports 5051,8091,8093,8098 -j DROP
      -A INPUT -p tcp --syn -j DROVER-IN
      -A INPUT -p udp -j DROVER-IN
      -N DROVER-TASKS
      -A DROVER-TASKS -d fe80::/10 -j DROP
      -A DROVER-TASKS -p tcp -m multiport --dports 22,5051,8091,8093,8098 -m addrtype --dst-type LOCAL -j DROP
      -A PREROUTING -i docker+ -p tcp --syn -j DROVER-TASKS
      -A PREROUTING -i docker+ -p udp -j DROVER-TASKS
      -A PREROUTING -i br-+ -p tcp --syn -j DROVER-TASKS
      -A PREROUTING -i br-+ -p udp -j DROVER-TASKS
      END
    permissions: "0755"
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
  - path: /usr/local/sbin/drover-leave
    content: |
      #!/usr/bin/python3
      import base64, email.utils, json, os, subprocess, sys, time, urllib.error, urllib.request

      core = ["10.77.0.10"]
      metadata = "http://169.254.169.254/metadata"
      agent_api = f"http://{os.environ['MESOS_IP']}:5051/api/v1"
      direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
      maintenance = ("Reboot", "Redeploy")
      drained_file = os.path.join(os.environ["STATE_DIRECTORY"], "drained")

      def login(variable):
          """Rereads the agent's credential file on every call, because passwords rotate."""
          if variable not in os.environ: return {}
          with open(os.environ[variable]) as file: known = json.load(file)
          pair = "{principal}:{secret}".format(**known.get("credentials", [known])[0])
          return {"Authorization": "Basic " + base64.b64encode(pair.encode()).decode()}

      def ask(url, body=None, method=None):
          data = None if body is None else json.dumps(body).encode()
          headers = {"Metadata": "true", "Content-Type": "application/json"}
          if not url.startswith(metadata): headers |= login("MESOS_HTTP_CREDENTIALS" if url == agent_api else "MESOS_CREDENTIAL")
          with direct.open(urllib.request.Request(url, data, headers, method=method), timeout=5) as answer:
              text = answer.read()
          return json.loads(text) if text else {}

      def ask_core(port, path, **question):
          """Tries each core machine, because only the leading master accepts calls."""
          for address in core:
              try:
                  return ask(f"http://{address}:{port}{path}", **question)
              except OSError as error:
                  problem = error
          raise problem

      def mesos(call, **fields):
          return ask_core(5050, "/api/v1", body={"type": call, call.lower(): fields})

      def own_events():
          events = ask(f"{metadata}/scheduledevents?api-version=2020-07-01")["Events"]
          return {e["EventId"]: e for e in events if machine["name"] in e["Resources"]}

      def notice(event):
          return email.utils.parsedate_to_datetime(event["NotBefore"]).timestamp() - time.time() if event["NotBefore"] else 0

      def may_approve(event):
          """An approval starts the event on every machine that it names."""
          return event["Resources"] == [machine["name"]]

      def is_due(event):
          if event["EventType"] in ("Terminate", "Preempt"): return True
          # A started maintenance event may still be listed after the reboot.
          if event["EventType"] not in maintenance or event["EventStatus"] != "Scheduled": return False
          return may_approve(event) or notice(event) <= 900

      def drained():
          if not os.path.exists(drained_file): return {"events": []}
          with open(drained_file) as file: return json.load(file)

      def reactivate(agent):
          try:
              mesos("REACTIVATE_AGENT", agent_id=agent)
          except OSError as error:
              print(f"cannot reactivate agent {agent['value']}: {error}", flush=True)
              # Give up eventually, so that a later manual drain is not undone.
              if time.monotonic() - last_listed < 1800: return
          os.remove(drained_file)

      def has_tasks():
          tasks = ask(agent_api, {"type": "GET_TASKS"})["get_tasks"]
          return any(tasks.get(kind) for kind in ("pending_tasks", "queued_tasks", "launched_tasks"))

      def leave(event):
          agent = {"value": ask(agent_api, {"type": "GET_AGENT"})["get_agent"]["agent_info"]["id"]["value"]}
          left = min(notice(event), 900)
          deadline = time.time() + left
          print(f"{event['EventType']}: moving tasks within {left:.0f} s", flush=True)
          with open(f"{drained_file}.new", "w") as file:
              json.dump({"agent": agent, "events": drained()["events"] + [event["EventId"]]}, file)
              file.flush()
              os.fsync(file)
          os.replace(file.name, drained_file)
          mesos("DEACTIVATE_AGENT", agent_id=agent)
          # The last third of the time is for killing the remaining tasks and releasing volumes.
          until = time.time() + left * 2 / 3
          while time.time() < until and has_tasks():
              try:
                  ask_core(8080, f"/v2/leaving-agents/{agent['value']}", method="PUT")
              except urllib.error.HTTPError as error:
                  # Upstream Marathon lacks this route, and restarts the tasks elsewhere after they are killed.
                  if error.code in (404, 405): break
              time.sleep(1)
          grace = max(1, int(left / 6))
          mesos("DRAIN_AGENT", agent_id=agent, max_grace_period={"seconds": grace})
          until = time.time() + grace
          while time.time() < until and has_tasks(): time.sleep(0.5)
          # Five seconds are left for the calls below.
          limit = max(5, int(deadline - time.time()) - 5)
          subprocess.run(f"timeout {limit} " + "timeout 900 sh -c 'until docker exec volumes node /usr/local/lib/drover/volumes.cjs let-go; do sleep 0.5; done'", shell=True)
          # An agent that is marked gone cannot return, so maintenance must not have been cancelled meanwhile.
          if event["EventType"] in maintenance and event["EventId"] not in own_events(): return
          returns = event["EventType"] == "Reboot" or (event["EventType"] == "Redeploy" and not is_ephemeral)
          if not returns:
              subprocess.run(["systemctl", "stop", "mesos-agent"])
              mesos("MARK_AGENT_GONE", agent_id=agent)
              os.remove(drained_file)
          if may_approve(event):
              ask(f"{metadata}/scheduledevents?api-version=2020-07-01", {"StartRequests": [{"EventId": event["EventId"]}]})
          if not returns: sys.exit()

      machine = ask(f"{metadata}/instance/compute?api-version=2021-02-01")
      is_ephemeral = (machine["storageProfile"]["osDisk"].get("diffDiskSettings") or {}).get("option") == "Local"
      handled = set()
      last_listed = time.monotonic()
      while True:
          events, state = own_events(), drained()
          if due := next((e for key, e in events.items() if key not in handled and is_due(e)), None):
              leave(due)
              handled.add(due["EventId"])
              last_listed = time.monotonic()
          elif any(key in events for key in state["events"]):
              last_listed = time.monotonic()
          elif state["events"]:
              reactivate(state["agent"])
          # A spot machine gets only 30 seconds of notice.
          time.sleep(1)
    permissions: "0755"
  - path: /usr/local/sbin/drover-shared-volume
    content: |
      #!/bin/sh
      set -eu
      at=/mnt/gv0
      # The type's name differs between versions of coreutils; its number does not.
      fuse=65735546
      mounted() { grep -q " $at fuse.glusterfs " /proc/mounts; }
      case "$1" in
      guard)
        # Propagate mounts below /mnt to running containers.
        mount --make-rshared /
        while mounted; do umount -l "$at"; done
        mkdir -p "$at"
        grep -q " $at tmpfs ro" /proc/mounts || mount -t tmpfs -o ro,size=4k,mode=0555 no-shared-volume "$at"
        ;;
      watch)
        (
          waited=0
          # The FUSE thread starts once the volume file is loaded. 5DC7 is glusterd's port, and 01 is ESTABLISHED.
          until grep -qs fuseproc /proc/"$2"/task/*/comm; do
            if grep -q ':5DC7 01 ' /proc/net/tcp; then waited=$((waited + 1)); else waited=0; fi
            if [ $waited -gt 30 ]; then
              echo "no volume file after 30 s; restarting the client"
              kill -KILL "$2"
              exit
            fi
            sleep 1
          done
        ) &
        ;;
      wait)
        until [ "$(timeout 10 stat -f -c %t "$at" 2>/dev/null)" = $fuse ]; do sleep 0.5; done
        ;;
      esac
    permissions: "0755"
  - path: /usr/local/sbin/drover-mesos-programs
    content: |
      #!/bin/sh
      set -eu
      at=/opt/drover/mesos
      [ "$(cat $at/image 2>/dev/null)" != "$1" ] || exit 0
      docker rm -f mesos-programs >/dev/null 2>&1 || true
      rm -rf $at.new
      mkdir -p $at.new
      docker run --rm --name mesos-programs --network=none --user=0 --volume=$at.new:/to --entrypoint=cp "$1" -a /usr/local/lib/mesos/. /to
      echo "$1" >$at.new/image
      rm -rf $at
      mv $at.new $at
    permissions: "0755"
  - path: /etc/docker/certs.d/docker.marathon.mesos:5000/ca.crt
    content: |
      -----BEGIN CERTIFICATE-----
      MIIB
      -----END CERTIFICATE-----
    permissions: "0644"
  - path: /etc/drover/mesos-agent.env
    content: |
      MESOS_MASTER=zk://10.77.0.10:2181,10.77.0.11:2181,10.77.0.12:2181/mesos
      MESOS_IP=@ADDRESS@
      MESOS_PORT=5051
      MESOS_HOSTNAME=@ADDRESS@
      MESOS_HOSTNAME_LOOKUP=false
      MESOS_WORK_DIR=/disk/ssd/data/mesos-agent
      MESOS_RUNTIME_DIR=/run/drover-mesos
      MESOS_CONTAINERIZERS=docker,mesos
      MESOS_EXECUTOR_REGISTRATION_TIMEOUT=5mins
      MESOS_DOCKER_REMOVE_DELAY=1mins
      MESOS_RESOURCES=cpus:4;mem:2048;disk:10000;ports:[31000-32000]
      MESOS_ATTRIBUTES=machine:@HOSTNAME@;zone:@ZONE@;kind:spot
      MESOS_SYSTEMD_ENABLE_SUPPORT=false
      MESOS_LAUNCHER=posix
      MESOS_ISOLATION=posix/cpu,posix/mem
      MESOS_LAUNCHER_DIR=/opt/drover/mesos/libexec
      MESOS_DOCKER=/opt/drover/mesos/libexec/mesos-docker
      MESOS_ZK_SESSION_TIMEOUT=4secs
      MESOS_REGISTRATION_BACKOFF_FACTOR=250ms
      HTTP_PROXY=http://proxy.example.org:3128
      HTTPS_PROXY=http://proxy.example.org:3128
      NO_PROXY=localhost,127.0.0.1,169.254.169.254,168.63.129.16,10.77.0.0/24,.drover.localhost,.mesos
    permissions: "0644"
  - path: /etc/drover/edge.env
    content: |
      EDGE_MARATHON_URLS=http://10.77.0.10:8080,http://10.77.0.11:8080,http://10.77.0.12:8080
      EDGE_ROLE=slave
      EDGE_DOMAIN=drover.localhost
      EDGE_ROUTES_DIR=/var/lib/drover/routes
      EDGE_HAPROXY_CONFIG=/usr/local/etc/haproxy/haproxy.cfg
      EDGE_MASTER_SOCKET=/run/haproxy/master.sock
      EDGE_LISTEN=@ADDRESS@:8091
    permissions: "0644"
  - path: /etc/drover/volumes.env
    content: |
      VOLUMES_BACKEND=loop
      VOLUMES_ZK=zk://10.77.0.10:2181,10.77.0.11:2181,10.77.0.12:2181/drover/volumes
      VOLUMES_SLAVE=@HOSTNAME@
      VOLUMES_LISTEN=@ADDRESS@:8093
      VOLUMES_CLUSTER=test
      VOLUMES_DOCKER_SOCKET=/run/docker.sock
      VOLUMES_GRACE_SECONDS=18
      VOLUMES_DEFAULT_SIZE_GB=16
    permissions: "0600"
  - path: /etc/drover/haproxy.cfg
    content: |
      global
        user haproxy
        group haproxy
        log stdout format raw local0 info
        stats socket /run/haproxy/stats.sock mode 660 level admin expose-fd listeners
        server-state-file /var/lib/drover/routes/server-state
        setenv DROVER_HAS_CLIENTS_TABLE 1
        maxconn 2500
        nbthread 2
        ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets

      defaults
        mode http
        log global
        option httplog
        option dontlognull
        option idle-close-on-response
        option dontlog-normal
        load-server-state-from-file global
        retries 3
        option redispatch 1
        timeout connect 2s
        timeout check 1500ms
        timeout http-request 10s
        timeout http-keep-alive 30s
        timeout queue 10s
        timeout client 10m
        timeout server 10m
        timeout tunnel 24h

      frontend http
        bind :80
        tcp-request connection track-sc0 src table clients
        tcp-request connection reject if { sc0_conn_cur gt 2250 }
        monitor-uri /_drover/health
        http-request set-var(txn.host) req.hdr(host),field(1,:),lower
        http-request set-var(txn.path) path,lower
        http-request deny deny_status 400 if { var(txn.host) -m sub / }
        use_backend %[var(txn.host),concat(,txn.path),map_beg(/var/lib/drover/routes/current/hosts.map)] if { var(txn.host),concat(,txn.path),map_beg(/var/lib/drover/routes/current/hosts.map) -m found }
        default_backend unknown_host

      backend unknown_host
        http-request return status 404 content-type text/plain string "No service has this host name.\n"

      backend clients
        stick-table type ip size 50k expire 30s store conn_cur,http_req_rate(1s)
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
      route=$(ip -4 -o route get 10.77.0.10)
      address=$(echo "$route" | sed 's/.* src \([0-9.]*\).*/\1/')
      interface=$(ip -4 -o address show to "$address" | awk '{ print $2; exit }')
      zone=
      if grep -q @ZONE@ /etc/drover/mesos-agent.env /etc/drover/edge.env /etc/drover/volumes.env; then zone=$(python3 -c 'import urllib.request as r
      q = r.Request("http://169.254.169.254/metadata/instance/compute/zone?api-version=2021-02-01&format=text", headers={"Metadata": "true"})
      print(r.build_opener(r.ProxyHandler({})).open(q, timeout=5).read().decode() or "none")'); fi
      sed -i "s/@HOSTNAME@/$(hostname)/g; s/@ADDRESS@/$address/g; s/@ZONE@/$zone/g; s/@INTERFACE@/$interface/g" /etc/drover/mesos-agent.env /etc/drover/edge.env /etc/drover/volumes.env
      # Install Docker if the image lacks it. From Debian 13 on, the client is a separate package.
      command -v dockerd >/dev/null && command -v docker >/dev/null || {
        apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300 docker.io $(grep -qs '^12' /etc/debian_version || echo docker-cli)
      }
      dpkg -s glusterfs-client >/dev/null 2>&1 || {
        apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=300 glusterfs-client
      }
      systemctl enable drover-resolver.service docker.service drover-host-firewall.service drover-registry-login.timer drover-leave.service drover-shared-volume.service volumes.service mesos-agent.service edge.service haproxy.service
      systemctl start drover-resolver.service docker.service
      systemctl start --no-block drover-host-firewall.service drover-registry-login.timer drover-leave.service drover-shared-volume.service volumes.service mesos-agent.service edge.service haproxy.service
    permissions: "0755"
runcmd:
  - - systemctl
    - enable
    - --now
    - --no-block
    - drover-boot.service
