# Workers that send events from the RabbitMQ queue `jobs` to the web service. `load` generates events.
#
#   BROKER_URL     amqp://user:password@host:port
#   MARATHON_URL   used to discover the service's tasks
#   SERVICE_URL    the service's URL; if set, Marathon is not queried
FROM debian:trixie-slim
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends python3 \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends python3-pika \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY *.py /opt/rabbitworker/
ENV PYTHONUNBUFFERED=1 \
    BROKER_URL=amqp://jobs:jobs@rabbitmq.marathon.mesos:10672 \
    MARATHON_URL=http://marathon.mesos:8080
RUN printf '#!/bin/sh\nexec python3 /opt/rabbitworker/load.py "$@"\n' > /usr/local/bin/load && chmod +x /usr/local/bin/load
USER nobody
CMD ["python3", "/opt/rabbitworker/worker.py"]
