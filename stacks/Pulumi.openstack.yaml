# Production on OpenStack: three core machines, slaves spread over zones and hypervisors. docs/openstack.md leads through it.
config:
  # Where the machines are: components/clouds/openstack/ makes them.
  drover:cloud: openstack
  # Data volumes are protected, and kept when the stack is destroyed. `test` would let them go.
  drover:purpose: production
  # The cluster's DNS domain. It and every name below it must lead to the front door's address (docs/openstack.md).
  drover:domain: mesos.example.org
  # How many slaves: instances slave-000, slave-001, …
  drover:slaves: "3"
  # Three core machines. The id gives the address and is ZooKeeper's id: never change or reuse one. One zone each.
  drover:core:
    ops100: { id: 1, zone: az1 }
    ops110: { id: 2, zone: az2 }
    ops120: { id: 3, zone: az3 }
  # Room for 4074 slaves.
  drover:network:
    subnet: 10.77.0.0/20
  # Flavours as this cloud calls them, and the data volume of a core machine (/disk/ssd) in GB.
  drover:machines:
    core: { size: m1.xlarge, diskGb: 128 }
    slave: { size: m1.large }
    bastion: { size: m1.tiny }
  # Who may log in to the bastion: the networks that `pulumi up` and operators are in. Replace it by yours.
  drover:access:
    sshFrom: [203.0.113.0/24]
    # Who may use the front door: everyone, on ports 80 and 443 only.
    webFrom: [0.0.0.0/0]
  # The front door's public ports.
  drover:frontDoor: { httpPort: 80, httpsPort: 443 }
  # Resolvers that machines of this cloud can reach, for names outside the cluster.
  drover:dns:
    forwarders: [203.0.113.53]
  # The registry for Drover's own images: this computer pushes, machines pull without a password.
  drover:registry:
    server: registry.example.org/drover
  # How long `pulumi up` waits until everything answers: virtual machines boot twice and install Docker.
  drover:readyTimeoutSeconds: "1800"
  # On everything that can carry a tag, beside drover.stack, drover.part and drover.purpose.
  drover:tags:
    owner: platform
  drover:openstack:
    # The cloud's name in clouds.yaml, which has the credentials. Without it the OS_… variables count.
    cloud: openstack
    # Where Keystone's certificate is signed by an authority of one's own: caFile: /etc/ssl/certs/my-cloud.pem
    # Availability zones: `openstack availability zone list`. Without them: zones: [].
    zones: [az1, az2, az3]
    # The network that floating addresses come from: `openstack network list --external`.
    externalNetwork: public
    # A Debian 12 image: `openstack image list`.
    image: debian-12-genericcloud-amd64
    # A type of volume that encrypts: `openstack volume type list --encryption-type`.
    volumeType: LUKS
    # Machines boot from an encrypted volume of this size in GB. Without it they boot from the hypervisor's disk.
    bootVolumeGb: 32
    # keepalived where the cloud has no Octavia (`openstack loadbalancer list` says "service not found").
    loadBalancer: octavia
  # What the policy pack holds this environment to: `pulumi preview --policy-pack policy`.
  drover:policy:
    # The most slaves there may be.
    maximumSlaves: 50
    # Types of volumes that encrypt: nothing else may hold data.
    encryptedVolumeTypes: [LUKS]
