"""Sends events to the web service one at a time. An unprocessed event stays in the queue."""

from urllib.error import HTTPError

import broker
import service

RETRY_SECONDS = 1


def work_on(event, connection):
    """Retries until the service responds."""
    while True:
        try:
            return service.process(event)
        except (OSError, IndexError) as error:
            if isinstance(error, HTTPError) and error.code == 400:
                return f"dropped an event that the service rejected: {event}"
            print(f"cannot reach the service, retrying in {RETRY_SECONDS} s: {error!r}")
            # Unlike time.sleep, this keeps sending heartbeats to the broker.
            connection.sleep(RETRY_SECONDS)


while True:
    channel = broker.open_queue()
    print("connected")
    try:
        channel.basic_qos(prefetch_count=1)
        for delivery, _, event in channel.consume(broker.QUEUE):
            print(work_on(event, channel.connection))
            channel.basic_ack(delivery.delivery_tag)
    except broker.DISCONNECTED as error:
        print(f"lost the connection to the broker: {error!r}")
