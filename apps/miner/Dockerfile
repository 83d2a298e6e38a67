# The miner framework, pool and miners: one program, whose arguments select the role. `drover push` bundles it.
FROM debian:bookworm-slim
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends nodejs \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY miner.cjs /usr/local/lib/miner.cjs
ENTRYPOINT ["node", "/usr/local/lib/miner.cjs"]
