# The unmodified example scheduler and executor of mesos-go. The agent fetches the executor from the scheduler.
FROM debian:trixie-slim AS build
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends golang-go >/dev/null \
 && rm -rf /var/lib/apt/lists/*
COPY ca.crt /etc/ssl/certs/ca-certificates.crt
WORKDIR /build
COPY go.mod go.sum ./
ENV CGO_ENABLED=0 GOBIN=/programs
RUN go install github.com/mesos/mesos-go/api/v1/cmd/example-scheduler github.com/mesos/mesos-go/api/v1/cmd/example-executor

FROM debian:trixie-slim
COPY --from=build /programs /programs
ENTRYPOINT ["/programs/example-scheduler", "-executor", "/programs/example-executor", "-exec.image", ""]
