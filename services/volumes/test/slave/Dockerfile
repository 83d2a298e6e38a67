# A slave for tests: the driver's tools with a Docker engine, and busybox to make a small image from.
FROM drover-test/volumes-tools
RUN apt-get update \
 && apt-get install --yes --no-install-recommends busybox-static docker.io docker-cli iptables \
 && rm -rf /var/lib/apt/lists/*
COPY start-engine /usr/local/sbin/start-engine
# Last, so that a change of the driver does not install Docker again.
COPY --from=drover-test/volumes /usr/local/lib/drover/volumes.cjs /usr/local/lib/drover/volumes.cjs
ENTRYPOINT ["/usr/local/sbin/start-engine"]
