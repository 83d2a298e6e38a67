# The web console. A small young generation keeps it within 64 MB while it parses large responses.
FROM debian:trixie-slim
COPY node /usr/local/bin/node
COPY console.cjs /usr/local/lib/drover/console.cjs
# Makes glibc return freed memory to the system; see docs/services.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
ENTRYPOINT ["/usr/local/bin/node", "--optimize-for-size", "--max-old-space-size=32", "/usr/local/lib/drover/console.cjs"]
