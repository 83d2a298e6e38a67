# Apache Mesos 1.11.0, built from upstream's published libmesos. See docs/design/mesos.md.
#
# Run contract
#   command  mesos-master or mesos-agent, with upstream's flags as MESOS_NAME or --name=value; --help lists them
#   volumes  MESOS_WORK_DIR: a master's replicated log, or an agent's sandboxes and task checkpoints
#   ports    5050 (master), 5051 (agent): MESOS_PORT; host network, or MESOS_ADVERTISE_IP
#   stop     SIGTERM: a leading master steps down at once; an agent's tasks keep running, and the next agent recovers them
#   health   GET /health
# Run the agent directly on the slave: stopping a container would kill its tasks. /usr/local/lib/mesos runs unchanged on
# Debian 12, Ubuntu 22.04 and later. Tasks with an image need the Docker CLI, and from Docker 26 on, MESOS_DOCKER set to
# libexec/mesos-docker.

# Programs that are built on Debian 13 would need a newer glibc than Debian 12 slaves have.
FROM debian:bookworm-slim AS packages

# libarchive-dev depends on libxml2 and ICU, which are large and serve formats that the fetcher does not link.
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends \
      binutils g++ libacl1-dev libbz2-dev libcurl4-gnutls-dev liblzma-dev libprotobuf-dev libsasl2-modules \
      libssl-dev nlohmann-json3-dev protobuf-compiler zlib1g-dev \
 && cd /tmp && apt-get download -qq libarchive-dev && dpkg --install --force-depends libarchive-dev_*.deb \
 && apt-get clean && rm -rf /var/lib/apt/lists/* libarchive-dev_*.deb
COPY library /build/library
COPY launchers /build/launchers
COPY executors /build/executors
COPY prepare-compiler.sh /build/
RUN /build/prepare-compiler.sh /compiler

# Docker caches this stage by the content that it copies, so new packages repeat it only if they change the compiler or
# an included header. The next stage always links the current libraries.
FROM scratch AS objects
COPY --from=packages /compiler /
RUN ["/usr/bin/xargs", "--arg-file=/units/arguments", "--max-lines=1", "--max-procs=2", "/usr/bin/g++"]

FROM packages AS build
COPY --from=objects /objects /build/objects
COPY libmesos.so link.sh copy-licenses.sh NOTICE /build/
RUN cd /build && ./link.sh libmesos.so objects /usr/local/lib/mesos \
 && cp NOTICE /usr/local/lib/mesos/ && cp /usr/share/common-licenses/Apache-2.0 /usr/local/lib/mesos/LICENSE \
 && ./copy-licenses.sh /usr/local/lib/mesos /credits

FROM debian:trixie-slim

COPY --from=build /usr/local/lib/mesos /usr/local/lib/mesos
COPY --from=build /credits /
# The libraries that are statically linked into libmesos.so, for `drover sbom`.
COPY linked.parts /usr/share/doc/
COPY webui /usr/local/lib/mesos/webui
# Slaves may have no libraries beyond those in this image.
RUN ! ldd /usr/local/lib/mesos/mesos-* /usr/local/lib/mesos/libexec/mesos-* | grep "not found"
COPY mesos-docker /usr/local/lib/mesos/libexec/
ENV PATH=/usr/local/lib/mesos:$PATH
CMD ["mesos-master"]
