# The smallest cluster: one core machine and one slave. It can run alongside `local`.
config:
  drover:cloud: docker
  drover:slaves: "1"
  drover:domain: ci.drover.localhost
  drover:core:
    ops100:
      id: 1
  drover:network:
    subnet: 10.78.0.0/24
  drover:frontDoor:
    httpPort: 8180
    httpsPort: 8543
  drover:limits:
    zookeeper:
      memoryMb: 256
  drover:sharedVolume:
    enabled: false
