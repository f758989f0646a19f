"""What all threads count, and the checks that have failed."""

import collections
import threading
import time

counts: collections.Counter[str] = collections.Counter()
failures: list[str] = []
lock = threading.Lock()
began = time.monotonic()


def say(text: str) -> None:
    print(f"{(time.monotonic() - began) / 60:5.1f} min  {text}", flush=True)


def count(what: str) -> None:
    with lock:
        counts[what] += 1


def check(holds: object, failure: str) -> None:
    if not holds:
        failures.append(failure)
        if len(failures) <= 50:
            say(f"FAILED: {failure}")
