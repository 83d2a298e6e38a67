# A machine with an ssh server, and a Docker CLI for the mounted socket.
FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends openssh-server docker-cli \
  && rm -rf /var/lib/apt/lists/* \
  && mkdir -p /run/sshd
CMD ["/usr/sbin/sshd", "-D", "-e"]
