# Production on Azure: three core machines in three zones, slaves in a scale set. docs/azure.md leads through it.
config:
  # Where the machines are: components/clouds/azure/ makes them.
  drover:cloud: azure
  # Data disks are protected, and kept when the stack is destroyed. `test` would let them go.
  drover:purpose: production
  # The cluster's DNS domain. It and every name below it must lead to the front door's address (docs/azure.md).
  drover:domain: mesos.example.org
  # How many slaves: the capacity of the scale set `slave`.
  drover:slaves: "3"
  # Three core machines. The id gives the address and is ZooKeeper's id: never change or reuse one. One zone each.
  drover:core:
    ops100: { id: 1, zone: "1" }
    ops110: { id: 2, zone: "2" }
    ops120: { id: 3, zone: "3" }
  # Room for 32763 slaves: they have the upper half. Must not overlap networks that this one is to be joined with.
  drover:network:
    subnet: 10.77.0.0/16
  # Sizes, and the data disk of a core machine (/disk/ssd) and the root disk of a slave in GB.
  drover:machines:
    core: { size: Standard_D4s_v5, diskGb: 128 }
    # The d in the name: a local disk, so that the slave's operating system needs no disk that is paid for.
    slave: { size: Standard_D4ds_v5, diskGb: 64 }
    bastion: { size: Standard_B2ts_v2 }
  # Who may log in to the bastion: the networks that `pulumi up` and operators are in. Replace it by yours.
  drover:access:
    sshFrom: [203.0.113.0/24]
    # Who may use the front door: everyone, on ports 80 and 443 only.
    webFrom: [0.0.0.0/0]
  # The front door's public ports.
  drover:frontDoor: { httpPort: 80, httpsPort: 443 }
  # How long `pulumi up` waits until everything answers: virtual machines boot twice and install Docker.
  drover:readyTimeoutSeconds: "1800"
  # On everything that can carry a tag, beside drover.stack, drover.part and drover.purpose.
  drover:tags:
    owner: platform
  drover:azure:
    # The region; with zones, or set `zones: []` below and give the core machines no zone.
    location: westeurope
    zones: ["1", "2", "3"]
    # Debian 12 by its exact version: `az vm image list --all --publisher Debian --offer debian-12 --sku 12-gen2`.
    image: { version: 0.20261026.2643 }
  # What the policy pack holds this environment to: `pulumi preview --policy-pack policy`.
  drover:policy:
    # The most slaves there may be.
    maximumSlaves: 50
    # US dollars a month that the estimate must not pass (prices: policy/cost/prices.ts).
    monthlyBudget: 2000
