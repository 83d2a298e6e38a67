"""Counts the words of a file. With --hold, one task blocks until its worker is killed."""
import json
import pathlib
import sys
import threading

from pyspark import SparkContext, TaskContext

holds = "--hold" in sys.argv


def hold_first_attempt(partition, counts):
    task = TaskContext.get()
    if holds and partition == 0 and task.attemptNumber() == 0 and task.taskAttemptId() < first_retry:
        pathlib.Path("/tmp/holding").touch()
        threading.Event().wait()
    return counts


context = SparkContext(appName="word count")
words = context.textFile(sys.argv[1], 4).flatMap(str.split)
# Task ids count from 0. A stage that is run again numbers its attempts from 0 too, but has later ids.
first_retry = words.getNumPartitions() + 2
counts = words.map(lambda word: (word, 1)).reduceByKey(lambda a, b: a + b, 2)
print(json.dumps(counts.mapPartitionsWithIndex(hold_first_attempt).collectAsMap()))
