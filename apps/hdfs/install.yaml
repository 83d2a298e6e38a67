description: HDFS, a name node and three data nodes on block volumes
spread: datanode
connect: |
  File system: hdfs://namenode.hdfs.marathon.mesos:10820
  WebHDFS:     http://namenode.hdfs.marathon.mesos:10870/webhdfs/v1
  Shell:       drover exec hdfs/namenode -- hdfs dfs -ls /
