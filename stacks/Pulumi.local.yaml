# A development cluster on Docker: three core machines and two slaves, each a container that boots systemd.
config:
  drover:cloud: docker
  drover:slaves: "2"
  drover:domain: drover.localhost
  drover:zones: [a, b, c]
  drover:network:
    subnet: 10.77.0.0/24
  drover:frontDoor:
    httpPort: 8080
    httpsPort: 8443
  drover:slaveTimeoutSeconds: "15"
  drover:slave:
    ports: [16666] # apps/mywebservice
  drover:limits:
    zookeeper:
      memoryMb: 512
  drover:blockVolumes:
    postgis:
      sizeGb: 2
