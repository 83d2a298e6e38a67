# HDFS 3.5 from Maven Central's jars. The argument is namenode or datanode. Mount its data volume at /var/lib/hdfs.
#
#   HOST                  the slave's address; Marathon sets it
#   PORT0, PORT1, PORT2   a data node's ports for RPC, data and HTTP; Marathon sets them
#   JAVA_OPTIONS          more options for the JVM
FROM debian:trixie-slim AS java
# The package links its manual pages into a folder that slim images lack.
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends openjdk-21-jre-headless \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*

FROM java AS jars
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends ivy
# Drover passes the host's trusted CA certificates as `ca.crt`. Without it, only Debian's are trusted.
COPY ivy.xml jars.parts ca.crt* /build/
RUN cd /build && if [ -e ca.crt ]; then \
      csplit -sz -f /usr/local/share/ca-certificates/trusted- -b %03d.crt ca.crt '/BEGIN CERTIFICATE/' '{*}' \
      && update-ca-certificates > /dev/null; \
    fi
RUN java -XX:TieredStopAtLevel=1 -jar /usr/share/java/ivy.jar -error -ivy /build/ivy.xml \
      -retrieve '/opt/hdfs/[artifact]-[revision](-[classifier]).[ext]' > /dev/null \
 && sha256sum /opt/hdfs/* | cut -c1-64 | sort > /build/fetched \
 && sed -E 's/.* sha256:(\w+) .*/\1/' /build/jars.parts | sort | diff - /build/fetched

FROM java
COPY --from=jars /opt/hdfs /opt/hdfs
COPY jars.parts /usr/share/doc/
COPY conf /etc/hadoop
COPY start-node /usr/local/sbin/
COPY hdfs /usr/local/bin/
# The servers need these directories, although Maven Central's jars have no web pages.
RUN useradd --system --create-home --home-dir /var/lib/hdfs hdfs \
 && cd /etc/hadoop && mkdir -p webapps/hdfs webapps/datanode webapps/static
ENTRYPOINT ["start-node"]
