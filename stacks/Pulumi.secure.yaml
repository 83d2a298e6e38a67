# A cluster on Docker with internal authentication, which is the default on clouds.
config:
  drover:cloud: docker
  drover:internalAuth: "true"
  drover:slaves: "1"
  drover:domain: secure.drover.localhost
  drover:network:
    subnet: 10.81.0.0/24
  drover:frontDoor:
    httpPort: 8481
    httpsPort: 8881
  drover:limits:
    zookeeper:
      memoryMb: 256
  drover:unconfined:
    apps: [/pod]
    jobs: [shared-volume-usage]
  drover:volumeUsers:
    media: [lodger]
  drover:readyTimeoutSeconds: "600"
