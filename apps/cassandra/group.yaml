# Each node is an app with its own volume. Its ports are fixed, because other nodes know it by address and port.
id: cassandra
x-node: &node
  cpus: 0.5
  mem: 896
  instances: 1
  networks: [{ mode: container/bridge }]
  env:
    CASSANDRA_SEEDS: node-1.cassandra.marathon.mesos:31701,node-2.cassandra.marathon.mesos:31702,node-3.cassandra.marathon.mesos:31703
  labels: { HAPROXY_GROUP: internal, HAPROXY_1_ENABLED: "false" }
  taskKillGracePeriodSeconds: 60
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 }
  unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }
  # The port for clients opens after the node has joined the ring.
  healthChecks:
    - { protocol: TCP, portIndex: 0, gracePeriodSeconds: 900, intervalSeconds: 5, maxConsecutiveFailures: 12 }
apps:
  - <<: *node
    id: node-1
    container:
      type: DOCKER
      docker: { image: docker.marathon.mesos:5000/cassandra }
      portMappings:
        - { name: cql, containerPort: 31711, hostPort: 31711 }
        - { name: internode, containerPort: 31701, hostPort: 31701 }
      volumes:
        - containerPath: /var/lib/cassandra
          mode: RW
          external: { name: cassandra_1, provider: dvdi, options: { dvdi/driver: rexray } }
  - <<: *node
    id: node-2
    dependencies: [node-1]
    container:
      type: DOCKER
      docker: { image: docker.marathon.mesos:5000/cassandra }
      portMappings:
        - { name: cql, containerPort: 31712, hostPort: 31712 }
        - { name: internode, containerPort: 31702, hostPort: 31702 }
      volumes:
        - containerPath: /var/lib/cassandra
          mode: RW
          external: { name: cassandra_2, provider: dvdi, options: { dvdi/driver: rexray } }
  - <<: *node
    id: node-3
    dependencies: [node-2]
    container:
      type: DOCKER
      docker: { image: docker.marathon.mesos:5000/cassandra }
      portMappings:
        - { name: cql, containerPort: 31713, hostPort: 31713 }
        - { name: internode, containerPort: 31703, hostPort: 31703 }
      volumes:
        - containerPath: /var/lib/cassandra
          mode: RW
          external: { name: cassandra_3, provider: dvdi, options: { dvdi/driver: rexray } }
