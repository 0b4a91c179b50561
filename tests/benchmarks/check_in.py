"""Times the check-in of 300 invitees at one desk, and the printing of their letters."""

import logging
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

import structlog

from tests.benchmarks.insight import STORES
from tests.support.invitations import MEETING, links_of, planner, to_the_invitations
from tests.support.product import Product
from web.cli.serve.processes import tune_collector

TARGET_MS = 100


def measure(product):
    to_the_invitations(product, 300)
    tune_collector()
    desk, times = planner(product), []
    desk.get(f"{MEETING}/door")
    for link in links_of(product):
        began = time.perf_counter()
        answer = desk.post(f"{MEETING}/door", {"scan_token": link}, headers={"X-Fragment": "1"})
        times.append(1000 * (time.perf_counter() - began))
        assert 'data-result="arrived"' in answer.text
    times.sort()
    print(f"invitations/check-in: median {times[150]:.0f} ms, p95 {times[284]:.0f} ms (target {TARGET_MS} ms)")
    began = time.perf_counter()
    assert desk.get(f"{MEETING}/letters.pdf").data.startswith(b"%PDF")
    print(f"invitations/letters: {time.perf_counter() - began:.1f} s (one run)", flush=True)


if __name__ == "__main__":
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    for name in sys.argv[1:] or STORES:
        with STORES[name]() as store, tempfile.TemporaryDirectory() as folder:
            print(store.durability if store else "PostgreSQL is not installed, so it was not measured.", flush=True)
            if store:
                with closing(Product(store.database(), Path(folder))) as opened:
                    measure(opened)
