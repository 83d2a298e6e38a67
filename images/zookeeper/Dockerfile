# ZooKeeper 3.9 from Debian, on a Java runtime with only the modules that it uses. Accepts the official image's
# environment variables, so the two are interchangeable.
#
# Run contract
#   env      ZOO_MY_ID, ZOO_SERVERS ("server.1=10.0.0.1:2888:3888;2181 server.2=…"; unset: standalone), ZOO_TICK_TIME 2000,
#            ZOO_INIT_LIMIT 5, ZOO_SYNC_LIMIT 2, ZOO_AUTOPURGE_PURGEINTERVAL 0 (hours), ZOO_AUTOPURGE_SNAPRETAINCOUNT 3,
#            ZOO_MAX_CLIENT_CNXNS 60, ZOO_STANDALONE_ENABLED true, ZOO_ADMINSERVER_ENABLED true (port 8080),
#            ZOO_4LW_COMMANDS_WHITELIST srvr, ZOO_CFG_EXTRA (space separated lines), ZK_SERVER_HEAP 512 (MB),
#            JVMFLAGS (last on the command line, so -Xmx there wins)
#   volumes  /data (snapshots, myid), /datalog (transactions), /logs (JVM crash reports); /conf/zoo.cfg, if mounted, is used unchanged
#   ports    2181 clients, 2888 and 3888 between members
#   user     starts as root, chowns its volumes to uid 1000, then runs as zookeeper (capabilities CHOWN, FOWNER, SETUID, SETGID)
#   health   bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; timeout 3 grep -q ^Mode: <&3' (works in the official
#            image too; a member without a quorum reports no mode; needs srvr in the whitelist)
FROM debian:trixie-slim

# Debian's `zookeeper` package depends on a desktop Java. The server is in libzookeeper-java, and loads only the
# dependencies in its manifest's class path. A single layer keeps the JDK out of the image.
# Java's package links its manual pages into a folder that slim images lack.
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends libzookeeper-java openjdk-21-jdk-headless \
 && jlink -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --output /opt/java --strip-java-debug-attributes --no-header-files --no-man-pages --add-modules \
      java.management,java.naming,java.security.jgss,java.security.sasl,java.xml,jdk.crypto.ec,jdk.management,jdk.security.jgss,jdk.unsupported \
 && mkdir /opt/jars && cd /usr/share/java \
 && cp -L zookeeper.jar zookeeper-jute.jar commons-cli.jar commons-io.jar findbugs-annotations.jar jackson-annotations.jar \
      jackson-core.jar jackson-databind.jar jetty9-http.jar jetty9-io.jar jetty9-security.jar jetty9-server.jar jetty9-servlet.jar \
      jetty9-util.jar jetty9-util-ajax.jar metrics-core.jar netty-buffer.jar netty-codec.jar netty-common.jar netty-handler.jar netty-resolver.jar \
      netty-transport.jar servlet-api.jar slf4j-api.jar slf4j-simple.jar snappy-java.jar /opt/jars \
# The packages are purged but some of their files remain, so keep their versions and licences.
 && mkdir /var/lib/dpkg/status.d /opt/doc \
 && for package in openjdk-21-jre-headless $(ls /opt/jars | xargs realpath | xargs dpkg-query --search | cut -d: -f1 | sort -u); do \
      dpkg-query --status $package > /var/lib/dpkg/status.d/$package; licence=/usr/share/doc/$package/copyright; \
      [ ! -e $licence ] || install -D -m 644 $licence /opt/doc/$package/copyright; \
    done \
 && apt-get purge -y -qq --auto-remove libzookeeper-java openjdk-21-jdk-headless >/dev/null \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /var/log/* /usr/share/java \
 && cp -R /opt/doc /usr/share && rm -r /opt/doc \
 && mv /opt/jars /usr/share/java && ln -s /opt/java/bin/java /usr/bin/java \
 && useradd --uid 1000 --user-group --home-dir /data --shell /usr/sbin/nologin zookeeper \
 && install -d -o zookeeper -g zookeeper /conf /data /datalog /logs

COPY archive-classes.sh docker-entrypoint.sh zkCli.sh zookeeper-java /usr/local/bin/
RUN archive-classes.sh
VOLUME ["/data", "/datalog", "/logs"]
EXPOSE 2181 2888 3888
ENTRYPOINT ["docker-entrypoint.sh"]
