"""Times the check-in of 300 invitees at one desk, and the printing of their letters."""

import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.support.invitations import MEETING, links_of, planner, to_the_invitations
from tests.support.product import Product
from web.cli.serve.processes import tune_collector

TARGET_MS = 100


def time_requests(product):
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


def measure(database, folder):
    with closing(Product(database, folder)) as product:
        time_requests(product)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
