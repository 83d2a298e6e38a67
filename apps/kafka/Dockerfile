# Kafka 4.1 without ZooKeeper, from Maven Central's jars and Debian's Java. Mount its data volume at /var/lib/kafka.
#
#   KAFKA_ID      the broker id: 1, 2 or 3
#   HOST, PORT0   the advertised address; Marathon sets both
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
RUN java -jar /usr/share/java/ivy.jar -error -ivy /build/ivy.xml -retrieve '/opt/kafka/[artifact]-[revision].[ext]' \
 && cd /opt/kafka && sha256sum * | sort > /build/fetched \
 && sed -E 's#^.*/(.+)@(.+) sha256:(\w+) .*#\3  \1-\2.jar#' /build/jars.parts | sort | diff - /build/fetched

FROM java
COPY --from=jars /opt/kafka /opt/kafka
COPY jars.parts /usr/share/doc/
COPY start-broker /usr/local/sbin/
COPY kafka-tool /usr/local/bin/
RUN useradd --system --create-home --home-dir /var/lib/kafka kafka && cd /usr/local/bin \
 && for tool in topics console-producer console-consumer consumer-groups; do ln -s kafka-tool kafka-$tool; done
EXPOSE 9092 9093
CMD ["start-broker"]
