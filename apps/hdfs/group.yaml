# Each node is an app with its own volume.
id: hdfs
x-node: &node
  cpus: 0.2
  instances: 1
  networks: [{ mode: container/bridge }]
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 }
  unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }
  healthChecks:
    - { protocol: TCP, portIndex: 0, gracePeriodSeconds: 900, intervalSeconds: 5, maxConsecutiveFailures: 12 }
x-datanode: &datanode
  <<: *node
  args: [datanode]
  mem: 320
  labels: { HAPROXY_GROUP: internal, HAPROXY_1_ENABLED: "false", HAPROXY_2_ENABLED: "false" }
x-datanode-container: &container
  type: DOCKER
  docker: { image: docker.marathon.mesos:5000/hdfs }
  portMappings:
    - { name: rpc, containerPort: 0, hostPort: 0 }
    - { name: data, containerPort: 0, hostPort: 0 }
    - { name: http, containerPort: 0, hostPort: 0 }
apps:
  - <<: *node
    id: namenode
    args: [namenode]
    mem: 448
    labels: { HAPROXY_GROUP: internal }
    container:
      type: DOCKER
      docker: { image: docker.marathon.mesos:5000/hdfs }
      portMappings:
        - { name: rpc, containerPort: 10820, hostPort: 0, servicePort: 10820 }
        - { name: http, containerPort: 9870, hostPort: 0, servicePort: 10870 }
      volumes:
        - containerPath: /var/lib/hdfs
          mode: RW
          external: { name: hdfs_name, provider: dvdi, options: { dvdi/driver: rexray } }
  - <<: *datanode
    id: datanode-1
    dependencies: [namenode]
    container:
      <<: *container
      volumes:
        - containerPath: /var/lib/hdfs
          mode: RW
          external: { name: hdfs_1, provider: dvdi, options: { dvdi/driver: rexray } }
  - <<: *datanode
    id: datanode-2
    dependencies: [datanode-1]
    container:
      <<: *container
      volumes:
        - containerPath: /var/lib/hdfs
          mode: RW
          external: { name: hdfs_2, provider: dvdi, options: { dvdi/driver: rexray } }
  - <<: *datanode
    id: datanode-3
    dependencies: [datanode-2]
    container:
      <<: *container
      volumes:
        - containerPath: /var/lib/hdfs
          mode: RW
          external: { name: hdfs_3, provider: dvdi, options: { dvdi/driver: rexray } }
