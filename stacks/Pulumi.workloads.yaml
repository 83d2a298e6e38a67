# Every example in apps/, on Docker: one core machine and three slaves. It can run alongside `local`.
config:
  drover:cloud: docker
  drover:slaves: "3"
  drover:domain: workloads.drover.localhost
  drover:core:
    ops100:
      id: 1
  drover:network:
    subnet: 10.91.0.0/24
  drover:frontDoor:
    httpPort: 8291
    httpsPort: 8691
  drover:slaveTimeoutSeconds: "15"
  drover:slave:
    cpus: 4 # CPU shares, regardless of the host's core count.
    memoryMb: 4096
    ports: [16666] # apps/mywebservice
  drover:limits:
    zookeeper:
      memoryMb: 256
  drover:volumes:
    defaultSizeGb: 2
  drover:apps:
    apache2: { definition: apps/apache2/app.json }
    demo-nginx: { definition: apps/demo-nginx/app.json }
    kafka: { definition: apps/kafka/group.json }
    miner: { definition: apps/miner/app.json, variables: { MINER_SPARE_CPUS: "2" } }
    mywebservice: { definition: apps/mywebservice/app.json }
    postgis: { definition: apps/postgis/app.json }
    rabbitmq: { definition: apps/rabbitmq/app.json }
    rabbitworker: { definition: apps/rabbitworker/app.json }
    sinatra: { definition: apps/sinatra/app.json }
    nightly-script: { definition: apps/chronos-jobs/nightly-script.json }
    postgis-backup: { definition: apps/chronos-jobs/postgis-backup.json }
    postgis-backup-check: { definition: apps/chronos-jobs/postgis-backup-check.json }
    shared-volume-usage: { definition: apps/chronos-jobs/shared-volume-usage.json }
