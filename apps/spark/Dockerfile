# Spark 4.1 in standalone mode, from the pyspark package. The argument is master, worker or client.
#
#   SPARK_SECRET   authenticates all processes to each other
#   HOST, PORT0…   the address and ports; Marathon sets them. The network must be the host's.
#   JAVA_OPTIONS   more options for every JVM
FROM debian:trixie-slim AS java
# The package links its manual pages into a folder that slim images lack.
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends openjdk-21-jre-headless \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*

FROM java AS spark
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends python3-pip python3-setuptools
# Drover passes the host's trusted CA certificates as `ca.crt`. Without it, only Debian's are trusted.
COPY pyspark.parts ca.crt* /build/
WORKDIR /build
# The archive holds a Spark distribution. Installing it with pip would compress its jars into a wheel first.
RUN sed -E 's#pkg:pypi/(.+)@(\S+) (\S+) .*#\1==\2 --hash=\3#' pyspark.parts > requirements.txt \
 && pip download --quiet --no-cache-dir --no-deps --no-build-isolation --require-hashes -r requirements.txt \
      $([ ! -e ca.crt ] || echo --cert ca.crt) \
 && tar -xzf pyspark-*.tar.gz --strip-components=1 --no-same-owner && rm pyspark-*.tar.gz \
 && mkdir -p /opt/spark/python && mv deps/bin deps/jars deps/examples deps/licenses /opt/spark/ \
 && mv lib pyspark /opt/spark/python/ && chmod -R a+rX /opt/spark && chmod a+x /opt/spark/bin/*

FROM java
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends procps python3 \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY --from=spark /opt/spark /opt/spark
COPY pyspark.parts /usr/share/doc/
COPY start-spark /usr/local/bin/
RUN useradd --system --create-home spark && install -d -o spark /etc/spark
ENV SPARK_HOME=/opt/spark SPARK_CONF_DIR=/etc/spark PATH=/opt/spark/bin:$PATH
USER spark
WORKDIR /home/spark
ENTRYPOINT ["start-spark"]
