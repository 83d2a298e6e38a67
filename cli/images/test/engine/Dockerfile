# The Docker engine of a Debian suite, with BuildKit and the containerd image store.
FROM debian:trixie-slim
ARG SUITE
# A mirror's copy of sid's index expires within a week.
RUN echo "deb [check-valid-until=no] http://deb.debian.org/debian $SUITE main" > /etc/apt/sources.list.d/engine.list \
 && apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -t "$SUITE" docker.io docker-cli docker-buildx \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && mkdir -p /etc/docker && echo '{ "features": { "containerd-snapshotter": true } }' > /etc/docker/daemon.json
COPY start-engine /usr/local/sbin/
CMD ["start-engine"]
