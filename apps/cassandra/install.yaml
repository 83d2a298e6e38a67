description: Cassandra, three nodes on block volumes
spread: node
connect: |
  Contact points: node-1.cassandra.marathon.mesos:31711,node-2.cassandra.marathon.mesos:31712,node-3.cassandra.marathon.mesos:31713
  Data center:    datacenter1
  Shell:          drover exec cassandra/node-1 cqlsh
