# Executors and drivers advertise the address that they listen on, so all apps use the host's network.
id: spark
x-app: &app
  instances: 1
  networks: [{ mode: host }]
  container:
    type: DOCKER
    docker: { image: docker.marathon.mesos:5000/spark }
  unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }
x-health: &health
  - { protocol: TCP, portIndex: 1, gracePeriodSeconds: 600, intervalSeconds: 5, maxConsecutiveFailures: 12 }
apps:
  - <<: *app
    id: master
    args: [master]
    cpus: 0.1
    mem: 320
    portDefinitions: [{ name: rpc, port: 10707 }, { name: http, port: 10780 }]
    labels: { HAPROXY_GROUP: internal }
    healthChecks: *health
    # Two masters would split the workers between them.
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 }
  - <<: *app
    id: worker
    args: [worker]
    dependencies: [master]
    cpus: 1
    mem: 1024
    portDefinitions: [{ name: rpc, port: 0 }, { name: http, port: 0 }, { name: blocks, port: 0 }]
    labels: { HAPROXY_GROUP: internal, HAPROXY_0_ENABLED: "false", HAPROXY_2_ENABLED: "false" }
    healthChecks: *health
    upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }
  # Reserves memory and ports for the driver of one job.
  - <<: *app
    id: client
    args: [client]
    cpus: 0.2
    mem: 896
    portDefinitions: [{ name: rpc, port: 0 }, { name: http, port: 10740 }, { name: blocks, port: 0 }]
    labels: { HAPROXY_GROUP: internal, HAPROXY_0_ENABLED: "false", HAPROXY_2_ENABLED: "false" }
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 }
