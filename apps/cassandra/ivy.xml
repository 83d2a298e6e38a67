<!-- The server and nodetool. jars.parts lists everything that they depend on. -->
<ivy-module version="2.0">
  <info organisation="drover" module="cassandra"/>
  <configurations><conf name="default"/></configurations>
  <dependencies defaultconf="default->master,runtime">
    <dependency org="org.apache.cassandra" name="cassandra-all" rev="5.0.9"/>
  </dependencies>
</ivy-module>
