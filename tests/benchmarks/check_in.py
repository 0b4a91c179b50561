"""Times the check-in of 300 invitees at one desk, and the printing of their letters."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import closing

from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    seconds_since,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.participation.invitations import MEETING, links_of, planner, to_the_invitations
from tests.support.product import Product


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the time of a check-in, then that of the letters."""
    with database_and_folder(run) as (database, folder), closing(Product(database, folder)) as product:
        to_the_invitations(product, run.full_or_quick(300, 10))
        desk = planner(product)
        # The `door` page is the reception desk, which scans the link in each invitation.
        desk.get(f"{MEETING}/door")
        times = []
        with as_in_production(run, database):
            for link in links_of(product):
                began = time.perf_counter()
                response = desk.post(f"{MEETING}/door", {"scan_token": link}, headers={"X-Fragment": "1"})
                times.append(1000 * (time.perf_counter() - began))
                assert 'data-result="arrived"' in response.text
            yield from latency_rows(run, "check-in", times)
            began = time.perf_counter()
            assert desk.get(f"{MEETING}/letters.pdf").data.startswith(b"%PDF")
            yield seconds_since(run, "check-in/letters", began)
