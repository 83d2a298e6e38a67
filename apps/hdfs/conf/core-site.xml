<configuration>
  <!-- A service port, which this slave's proxy routes to the name node's current slave. -->
  <property name="fs.defaultFS" value="hdfs://${env.HOST}:10820"/>
  <!-- A connection to a slave that has lost power is never closed. -->
  <property name="ipc.client.rpc-timeout.ms" value="30000"/>
  <property name="ipc.ping.interval" value="30000"/>
</configuration>
