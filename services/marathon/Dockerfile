FROM debian:trixie-slim
COPY node /usr/local/bin/node
COPY marathon.cjs /usr/local/lib/drover/marathon.cjs
ENTRYPOINT ["/usr/local/bin/node", "/usr/local/lib/drover/marathon.cjs"]
