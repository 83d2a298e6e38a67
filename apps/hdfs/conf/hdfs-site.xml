<configuration>
  <property name="dfs.namenode.name.dir" value="file:///var/lib/hdfs/name"/>
  <property name="dfs.namenode.rpc-bind-host" value="0.0.0.0"/>
  <property name="dfs.namenode.safemode.extension" value="5000"/>
  <property name="dfs.namenode.avoid.read.stale.datanode" value="true"/>
  <property name="dfs.namenode.avoid.write.stale.datanode" value="true"/>
  <property name="dfs.namenode.datanode.registration.ip-hostname-check" value="false"/>

  <property name="dfs.datanode.data.dir" value="file:///var/lib/hdfs/data"/>
  <property name="dfs.datanode.synconclose" value="true"/>
  <!-- Marathon chose ports that are the same in the container and on the host. -->
  <property name="dfs.datanode.hostname" value="${env.HOST}"/>
  <property name="dfs.datanode.ipc.address" value="0.0.0.0:${env.PORT0:-9867}"/>
  <property name="dfs.datanode.address" value="0.0.0.0:${env.PORT1:-9866}"/>
  <property name="dfs.datanode.http.address" value="0.0.0.0:${env.PORT2:-9864}"/>

  <!-- With three data nodes, a write cannot replace one that fails. -->
  <property name="dfs.client.block.write.replace-datanode-on-failure.best-effort" value="true"/>
</configuration>
