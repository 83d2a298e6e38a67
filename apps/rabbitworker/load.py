"""Publishes events at a fixed rate, waits until the service has processed them, and reports the results."""

import argparse
import json
import sys
import time
import uuid
from collections import Counter

import pika

import broker
import service

options = argparse.ArgumentParser(description=__doc__)
options.add_argument("events", type=int)
options.add_argument("--rate", type=float, default=20, help="events per second (default: 20)")
options.add_argument("--patience", type=float, default=60, help="seconds to wait for the broker or a new result (default: 60)")


def confirmed_channel(patience):
    channel = broker.open_queue(patience)
    channel.confirm_delivery()
    return channel


def publish(count, rate, patience):
    """Returns each event's publication time by id. Republishes events that the broker does not confirm."""
    channel = confirmed_channel(patience)
    print(f"publishing {count} events", file=sys.stderr)
    published = {}
    start = time.monotonic()
    for number in range(count):
        time.sleep(max(0, start + number / rate - time.monotonic()))
        event = str(uuid.uuid4())
        published[event] = time.time()
        body = json.dumps({"id": event, "text": f"event number {number}"})
        while True:
            try:
                channel.basic_publish("", broker.QUEUE, body, pika.BasicProperties(delivery_mode=2))
                break
            except broker.DISCONNECTED as error:
                print(f"not confirmed: {error!r}", file=sys.stderr)
                channel = confirmed_channel(patience)
    return published


def processed():
    """Returns how often the service's instances processed each event, and the earliest time recorded."""
    times, first = Counter(), {}
    for url in service.instances():
        for event, result in service.call(url + "/results").items():
            times[event] += result["times"]
            first[event] = min(result["at"], first.get(event, result["at"]))
    return times, first


def wait_for(events, patience):
    """Polls processed() until no event is missing or there is no progress for `patience` seconds."""
    seen, last_change = -1, time.monotonic()
    while True:
        times, first = processed()
        done = sum(event in times for event in events)
        if done == len(events) or time.monotonic() - last_change > patience:
            return times, first
        if done > seen:
            seen, last_change = done, time.monotonic()
            print(f"{done} of {len(events)}", file=sys.stderr)
        time.sleep(0.5)


given = options.parse_args()
published = publish(given.events, given.rate, given.patience)
times, first = wait_for(published, given.patience)
waited = sorted(first[event] - at for event, at in published.items() if event in first)
missing = len(published) - len(waited)
seconds = max(first.values(), default=0) - min(published.values())
print(json.dumps({
    "confirmed": len(published),
    "missing": missing,
    "twice": sum(times[event] > 1 for event in published),
    # From the first publication to the last result.
    "seconds": round(seconds, 1),
    # The median time from publication to result.
    "median_ms": round(1000 * waited[len(waited) // 2]) if waited else None,
}))
sys.exit(missing > 0)
