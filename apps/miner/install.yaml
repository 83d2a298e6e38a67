description: A custom Mesos framework that uses all free CPU
settings:
  MINER_SPARE_CPUS: 1
connect: |
  Statistics: drover logs miner | grep shares
  With internal authentication, it mines only if it is in drover:frameworks and installed with --declare.
