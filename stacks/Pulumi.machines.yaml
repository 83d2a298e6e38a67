# A cluster on existing servers, physical or virtual. See docs/machines.md.
config:
  # The cloud that provides the machines.
  drover:cloud: machines
  # With `test`, `down` erases /disk/ssd/data on the machines. With `production`, it remains.
  drover:purpose: test
  # The cluster's DNS domain. Point it and its wildcard at every core machine.
  drover:domain: mesos.example.org
  # Number of slaves, named slave-000, slave-001 and so on.
  drover:slaves: "2"
  # One or three core machines. The id is the ZooKeeper id: never change or reuse it.
  drover:core:
    ops100: { id: 1 }
    ops110: { id: 2 }
    ops120: { id: 3 }
  # Racks, if there are several. Machines are assigned to them round-robin, by id or number.
  # drover:zones: [r1, r2, r3]
  # The network that the machines share. The firewall closes internal ports to all other addresses.
  drover:network:
    subnet: 192.0.2.0/24
  drover:ownMachines:
    # Each machine's address. You can list more slaves than drover:slaves uses.
    addresses:
      ops100: 192.0.2.10
      ops110: 192.0.2.11
      ops120: 192.0.2.12
      slave-000: 192.0.2.20
      slave-001: 192.0.2.21
    # The SSH user for set-up (root, or a user with passwordless sudo), and its private key file.
    user: root
    key: ~/.ssh/id_ed25519
  # DNS resolvers for names outside the cluster. The machines must be able to reach them.
  drover:dns:
    forwarders: [192.0.2.1]
  # The public HTTP and HTTPS ports of every core machine.
  drover:frontDoor: { httpPort: 80, httpsPort: 443 }
  # Prometheus and Alertmanager. Set drover:alerts to receive their alerts: see docs/monitoring.md.
  drover:monitoring: "true"
  # How long `up` waits for each machine and for a healthy cluster. Machines install Docker and may reboot.
  drover:readyTimeoutSeconds: "900"
