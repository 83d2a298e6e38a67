# The miner framework, pool and miners: one program, whose arguments select the role.
# Drover adds the program's bundle and Node.js to the build context.
FROM debian:trixie-slim
COPY node /usr/local/bin/node
COPY miner.cjs /usr/local/lib/miner.cjs
ENTRYPOINT ["node", "/usr/local/lib/miner.cjs"]
