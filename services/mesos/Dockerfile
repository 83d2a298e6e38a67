# Apache Mesos 1.11.0 out of the library that its project published; docs/design/mesos.md tells how and why.
#
# Run contract
#   command  mesos-master or mesos-agent, with upstream's flags as MESOS_NAME or --name=value; --help lists them
#   volumes  the folder of MESOS_WORK_DIR: a master's replicated log, an agent's sandboxes and what it knows of its tasks
#   ports    5050 (master), 5051 (agent): MESOS_PORT; host network, or MESOS_ADVERTISE_IP
#   stop     SIGTERM: a leading master hands over at once; an agent's tasks go on, and its successor finds them
#   health   GET /health
# An agent belongs on the slave itself rather than into a container, which would end its tasks with it: /usr/local/lib/mesos
# runs as it is on Debian 12, Ubuntu 22.04 and what came after them. Docker's command has to be there for tasks with an image.
FROM debian:bookworm-slim AS build

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends \
      binutils g++ libacl1-dev libarchive-dev libbz2-dev libcurl4-gnutls-dev liblzma-dev libprotobuf-dev libsasl2-modules \
      libssl-dev nlohmann-json3-dev protobuf-compiler \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
WORKDIR /build
COPY libmesos.so build.sh ./
COPY library library
COPY launchers launchers
RUN ./build.sh libmesos.so /usr/local/lib/mesos
COPY executors executors
RUN executors/build.sh /usr/local/lib/mesos/libexec
COPY NOTICE /usr/local/lib/mesos/
RUN cp /usr/share/common-licenses/Apache-2.0 /usr/local/lib/mesos/LICENSE
COPY credit.sh ./
RUN ./credit.sh /usr/local/lib/mesos /credits

FROM debian:bookworm-slim

COPY --from=build /usr/local/lib/mesos /usr/local/lib/mesos
COPY --from=build /credits /
COPY webui /usr/local/lib/mesos/webui
# A slave has no more than this image: what is missing here would be missing there.
RUN ! ldd /usr/local/lib/mesos/mesos-* /usr/local/lib/mesos/libexec/mesos-* | grep "not found"
ENV PATH=/usr/local/lib/mesos:$PATH
CMD ["mesos-master"]
