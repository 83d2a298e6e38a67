# Cassandra 5.0 from Maven Central's jars, with nodetool and cqlsh. Mount its data volume at /var/lib/cassandra.
#
#   HOST, PORT0, PORT1   the advertised address, with the ports for clients and for other nodes; Marathon sets them
#   CASSANDRA_SEEDS      host:port of the seed nodes, separated by commas
#   JAVA_OPTIONS         more options for the JVM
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
RUN java -jar /usr/share/java/ivy.jar -error -ivy /build/ivy.xml \
      -retrieve '/opt/cassandra/[artifact]-[revision](-[classifier]).[ext]' > /dev/null \
 && sha256sum /opt/cassandra/* | cut -c1-64 | sort > /build/fetched \
 && sed -E 's/.* sha256:(\w+) .*/\1/' /build/jars.parts | sort | diff - /build/fetched
RUN apt-get install -y -qq --no-install-recommends python3-pip
COPY cqlsh.parts /build/
RUN sed -E 's#pkg:pypi/(.+)@(\S+) (\S+) .*#\1==\2 --hash=\3#' /build/cqlsh.parts > /build/requirements.txt \
 && pip install --quiet --no-deps --require-hashes -r /build/requirements.txt --target /opt/cqlsh

FROM java
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends python3-cassandra python3-wcwidth \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY --from=jars /opt /opt
COPY *.parts /usr/share/doc/
COPY jvm.options logback.xml /etc/cassandra/
COPY start-node /usr/local/sbin/
COPY cqlsh nodetool /usr/local/bin/
RUN useradd --system --create-home --home-dir /var/lib/cassandra cassandra
CMD ["start-node"]
