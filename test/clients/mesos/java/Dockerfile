# The unmodified scheduler library from Maven Central, and a test program for it.
FROM debian:trixie-slim
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends openjdk-21-jdk-headless ivy >/dev/null \
 && rm -rf /var/lib/apt/lists/*
COPY ca.crt /tmp/ca.crt
# Java has its own trust store, which Debian builds from one file per certificate.
RUN csplit -sz -f /usr/local/share/ca-certificates/trusted- -b %03d.crt /tmp/ca.crt '/BEGIN CERTIFICATE/' '{*}' \
 && update-ca-certificates >/dev/null
RUN java -jar /usr/share/java/ivy.jar -error -dependency com.mesosphere.mesos.rx.java mesos-rxjava-protobuf-client 0.2.0 \
      -confs default -retrieve '/client/[artifact]-[revision].[ext]'
COPY Tasks.java /client/
RUN javac -cp '/client/*' -d /client /client/Tasks.java
ENTRYPOINT ["java", "-cp", "/client:/client/*", "Tasks"]
