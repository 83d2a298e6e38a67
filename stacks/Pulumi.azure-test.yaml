# A small trial cluster on Azure: one core machine and spot slaves. `drover down azure-test` deletes it.
config:
  # The cloud that provides the machines.
  drover:cloud: azure
  # No data is protected or retained. The name of a test environment must not start with "prod".
  drover:purpose: test
  # The cluster's DNS domain. Point it and its wildcard at the load balancer (the output frontDoorAddress).
  drover:domain: test.mesos.example.org
  # Number of slaves in the default pool.
  drover:slaves: "2"
  # Spot machines are much cheaper, but Azure can evict them at any time.
  drover:pools:
    slave: { spot: true }
  # A single core machine has no redundancy.
  drover:core:
    ops100: { id: 1, zone: "1" }
  # The subnet has addresses for 123 slaves.
  drover:network:
    subnet: 10.79.0.0/24
  # The smallest sizes that fit the core services and one or two apps.
  drover:machines:
    core: { size: Standard_D2s_v5, diskGb: 32 }
    slave: { size: Standard_D2ds_v5, diskGb: 64 }
    bastion: { size: Standard_B2ts_v2 }
  # Networks allowed to reach the bastion and the load balancer. Replace both with your own address.
  drover:access:
    sshFrom: [203.0.113.7/32]
    webFrom: [203.0.113.7/32]
  # The load balancer's public ports.
  drover:frontDoor: { httpPort: 80, httpsPort: 443 }
  # Service limits for a small core machine.
  drover:limits:
    zookeeper: { memoryMb: 512 }
  # How long `up` waits for a healthy cluster.
  drover:readyTimeoutSeconds: "1800"
  drover:azure:
    # The region and its availability zones.
    location: westeurope
    zones: ["1", "2", "3"]
    # An exact version of Debian 13.
    image: { offer: debian-13, sku: 13-gen2, version: 0.20261026.2643 }
    # StandardV2 is zone-redundant. Use Standard in a region that lacks it.
    natGateway: StandardV2
  # Limits that the policy pack enforces in `drover preview` and `drover up`.
  drover:policy:
    # The maximum number of slaves, and the maximum estimated monthly cost in USD.
    maximumSlaves: 5
    monthlyBudget: 600
