<!-- The servers and their command-line tools. jars.parts lists everything that they depend on. -->
<ivy-module version="2.0">
  <info organisation="drover" module="hdfs"/>
  <configurations><conf name="default"/></configurations>
  <dependencies defaultconf="default->master,runtime">
    <dependency org="org.apache.hadoop" name="hadoop-common" rev="3.5.0"/>
    <dependency org="org.apache.hadoop" name="hadoop-hdfs" rev="3.5.0"/>
    <dependency org="org.apache.hadoop" name="hadoop-hdfs-client" rev="3.5.0"/>
    <!-- jakarta.servlet-api has the same classes. -->
    <exclude org="javax.servlet" module="javax.servlet-api"/>
  </dependencies>
</ivy-module>
