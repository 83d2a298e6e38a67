# A typical host: systemd, cgroup v2 only, AppArmor, and the distribution's Docker.
FROM debian:trixie-slim
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
      apparmor curl dbus docker-cli docker.io git iproute2 linux-image-cloud-amd64 openssh-client procps systemd-sysv \
 && apt-get clean && rm -rf /var/lib/apt/lists/*
