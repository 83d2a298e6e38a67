# The unmodified Marathon client from Maven Central, and a test program for it.
FROM debian:trixie-slim
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends openjdk-21-jdk-headless ivy >/dev/null \
 && rm -rf /var/lib/apt/lists/*
COPY ca.crt /tmp/ca.crt
# Java has its own trust store, which Debian builds from one file per certificate.
RUN csplit -sz -f /usr/local/share/ca-certificates/trusted- -b %03d.crt /tmp/ca.crt '/BEGIN CERTIFICATE/' '{*}' \
 && update-ca-certificates >/dev/null
RUN java -jar /usr/share/java/ivy.jar -error -dependency com.mesosphere marathon-client 0.6.3 \
      -confs default -retrieve '/lifecycle/[artifact]-[revision].[ext]'
COPY Lifecycle.java /lifecycle/
RUN javac -cp '/lifecycle/*' -d /lifecycle /lifecycle/Lifecycle.java
ENTRYPOINT ["java", "-cp", "/lifecycle:/lifecycle/*", "Lifecycle"]
