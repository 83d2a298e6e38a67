"""The service's logic, shared by both servers."""

import json
import sys
import threading
import time

PORT = int(sys.argv[1]) if len(sys.argv) > 1 else 16666

# Simulates a database query.
WORK_SECONDS = 0.05

# Older results are evicted.
KEPT_RESULTS = 50_000

results = {}
lock = threading.Lock()


def process(body):
    """Counts an event's words, and records how often and when it last arrived. Raises ValueError for an invalid event."""
    event = json.loads(body)
    if not isinstance(event, dict) or not all(isinstance(event.get(key), str) for key in ("id", "text")):
        raise ValueError("an event needs an id and a text")
    time.sleep(WORK_SECONDS)
    with lock:
        times = results.get(event["id"], {"times": 0})["times"] + 1
        results[event["id"]] = {"words": len(event["text"].split()), "times": times, "at": time.time()}
        if len(results) > KEPT_RESULTS:
            results.pop(next(iter(results)))
        return results[event["id"]]
