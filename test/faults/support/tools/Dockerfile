# Tools that slow a process's disk and shift its clock. Machines in containers have no disk or clock of their own.
FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends strace libfaketime procps \
  && rm -rf /var/lib/apt/lists/*
