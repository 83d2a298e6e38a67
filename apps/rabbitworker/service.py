"""A client for the web service."""

import json
import os
import random
import urllib.request

TIMEOUT_SECONDS = 10


def call(url, body=None):
    """Sends a GET, or a POST if there is a body, and returns the JSON response."""
    request = urllib.request.Request(url, body, {"Content-Type": "application/json", "Accept": "application/json"})
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
        return json.load(response)


def instances():
    """The URLs of all instances: SERVICE_URL, or the running tasks that Marathon reports."""
    if "SERVICE_URL" in os.environ:
        return [os.environ["SERVICE_URL"]]
    tasks = call(os.environ["MARATHON_URL"] + "/v2/apps/mywebservice/tasks")["tasks"]
    return [f"http://{task['host']}:{task['ports'][0]}" for task in tasks if task["state"] == "TASK_RUNNING"]


def process(event):
    """Sends an event to a random instance."""
    return call(random.choice(instances()) + "/events", event)
