#!/bin/sh
# ZooKeeper's command-line client, for operators: zkCli.sh -server 10.0.0.1:2181 ls /mesos
exec zookeeper-java -Xmx64m -Dorg.slf4j.simpleLogger.defaultLogLevel=off \
  org.apache.zookeeper.ZooKeeperMain "$@"
