FROM debian:trixie-slim
COPY node /usr/local/bin/node
COPY marathon.cjs /usr/local/lib/drover/marathon.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/usr/local/bin/node", "/usr/local/lib/drover/marathon.cjs"]
