description: Kafka, three brokers on block volumes
spread: broker
connect: |
  Bootstrap servers: broker-1.kafka.marathon.mesos:10921,broker-2.kafka.marathon.mesos:10922,broker-3.kafka.marathon.mesos:10923
