# RabbitMQ from Debian's packages. Mount its data volume at /var/lib/rabbitmq.
#
#   RABBITMQ_DEFAULT_USER, RABBITMQ_DEFAULT_PASS   the only user, created at the first start
#
# Debian 13 has RabbitMQ 4.0, which cannot open the data of version 3.10.
FROM debian:bookworm-slim
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends rabbitmq-server \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/* /var/lib/rabbitmq/.erlang.cookie
COPY rabbitmq.conf /etc/rabbitmq/
COPY start-broker /usr/local/sbin/
# The data is tied to the node name, so it must be the same on every slave.
ENV HOME=/var/lib/rabbitmq RABBITMQ_NODENAME=rabbit@localhost
EXPOSE 5672
CMD ["start-broker"]
