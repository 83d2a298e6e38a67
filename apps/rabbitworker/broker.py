"""The event queue, and a connection with retries."""

import os
import sys
import time

import pika

QUEUE = "jobs"
RETRY_SECONDS = 5
DISCONNECTED = (pika.exceptions.AMQPError, OSError)


def open_queue(timeout=float("inf")):
    """Connects to the broker, retrying for up to `timeout` seconds, and returns a channel with the queue declared."""
    start = time.monotonic()
    while True:
        try:
            channel = pika.BlockingConnection(pika.URLParameters(os.environ["BROKER_URL"])).channel()
            channel.queue_declare(QUEUE, durable=True)
            return channel
        except DISCONNECTED as error:
            if time.monotonic() - start > timeout:
                raise
            print(f"cannot reach the broker, retrying in {RETRY_SECONDS} s: {error!r}", file=sys.stderr)
            time.sleep(RETRY_SECONDS)
