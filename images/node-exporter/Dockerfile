# node-exporter from Debian. Machines copy /bin/node_exporter out of the image and run it directly, so the binary must
# also run on Debian 12. The official image has it at the same path.
FROM debian:trixie-slim

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends prometheus-node-exporter \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && ln -s prometheus-node-exporter /bin/node_exporter

USER nobody
ENTRYPOINT ["node_exporter"]
