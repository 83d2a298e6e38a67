# An image registry on port 5000.
FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends docker-registry \
  && rm -rf /var/lib/apt/lists/*
COPY config.yml /etc/docker/registry/config.yml
CMD ["docker-registry", "serve", "/etc/docker/registry/config.yml"]
