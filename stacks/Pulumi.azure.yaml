# Production on Azure: three core machines in three zones, and slaves in a scale set. See docs/azure.md.
config:
  # The cloud that provides the machines.
  drover:cloud: azure
  # `production` protects data disks and retains them when the stack is destroyed. `test` deletes them.
  drover:purpose: production
  # The cluster's DNS domain. Point it and its wildcard at the load balancer (the output frontDoorAddress).
  drover:domain: mesos.example.org
  # Number of slaves: the capacity of the scale set `slave`.
  drover:slaves: "3"
  # Core machines, one per zone. An id determines the address and the ZooKeeper id: never change or reuse it.
  drover:core:
    ops100: { id: 1, zone: "1" }
    ops110: { id: 2, zone: "2" }
    ops120: { id: 3, zone: "3" }
  # The subnet's upper half has addresses for 32763 slaves. It must not overlap any peered network.
  drover:network:
    subnet: 10.77.0.0/16
  # Machine sizes. diskGb is the data disk (/disk/ssd) of a core machine, and the root disk of a slave.
  drover:machines:
    core: { size: Standard_D4s_v5, diskGb: 128 }
    # A "d" size has a local disk, which holds the operating system at no extra cost.
    slave: { size: Standard_D4ds_v5, diskGb: 64 }
    bastion: { size: Standard_B2ts_v2 }
  # Networks allowed to reach the bastion. Replace this with those of your operators and CI.
  drover:access:
    sshFrom: [203.0.113.0/24]
    # Networks allowed to reach the load balancer's ports.
    webFrom: [0.0.0.0/0]
  # The load balancer's public ports.
  drover:frontDoor: { httpPort: 80, httpsPort: 443 }
  # Prometheus and Alertmanager. Set drover:alerts to receive their alerts: see docs/monitoring.md.
  drover:monitoring: "true"
  # How long `up` waits for a healthy cluster. Machines install Docker and reboot once.
  drover:readyTimeoutSeconds: "1800"
  # Tags for every resource that supports them, in addition to drover.stack, drover.part and drover.purpose.
  drover:tags:
    owner: platform
  drover:azure:
    # The region. If it has no availability zones, set `zones: []` and remove the core machines' zones.
    location: westeurope
    zones: ["1", "2", "3"]
    # An exact version of Debian 13: `az vm image list --all --publisher Debian --offer debian-13 --sku 13-gen2`.
    image: { offer: debian-13, sku: 13-gen2, version: 0.20261026.2643 }
    # StandardV2 is zone-redundant. Use Standard in a region that lacks it.
    natGateway: StandardV2
  # Limits that the policy pack enforces in `drover preview` and `drover up`.
  drover:policy:
    # The maximum number of slaves.
    maximumSlaves: 50
    # The maximum estimated monthly cost in USD. `prices` overrides the built-in prices.
    monthlyBudget: 2000
