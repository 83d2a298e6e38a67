# The unmodified go-marathon client, and a test program for it.
FROM debian:trixie-slim AS build
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends golang-go >/dev/null \
 && rm -rf /var/lib/apt/lists/*
COPY ca.crt /etc/ssl/certs/ca-certificates.crt
WORKDIR /build
COPY go.mod go.sum ./
RUN go mod download
COPY main.go ./
RUN CGO_ENABLED=0 go build -o /lifecycle .

FROM debian:trixie-slim
COPY --from=build /lifecycle /lifecycle
ENTRYPOINT ["/lifecycle"]
