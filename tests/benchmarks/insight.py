"""Times the heatmap of slow steps, and the forecast of how a process draft affects deadlines.

The database has five years of plans of all 94 units, which are the provinces and their clusters.

An administrator requests each page 20 times with warm caches, and 20 times with the application's caches emptied.
"""

from __future__ import annotations

import functools
import gc
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import patch

from sqlalchemy import text

from saanphaen.engine import Cache
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.web.simulation.demo.people import ADMINISTRATOR
from saanphaen.web.simulation.demo.sample_proposal import add_sample_proposal
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.deadlines import analytics
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.documents import print_data
from saanphaen.workflows.simulation.demo import build
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.script import at
from tests.benchmarks.insight_history import fill
from tests.benchmarks.measuring import (
    database_and_folder,
    latency_rows,
    seconds_since,
    time_request,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.support.product import Product

NOW = at("2026-12-21")
REQUESTS = 20
CACHED_FUNCTION = type(functools.cache(len))


def load_demo(database: str, folder: Path) -> None:
    """Load the demo's records, with placeholders for its printed documents."""
    with patch.object(print_data, "render_forms", return_value=b"paper"):
        build.load(database, now=NOW, store=DirectoryStore(folder / "files"))


def _empty_caches() -> None:
    """Empty the product's `Cache` objects and cached functions. Compiled templates and SQL stay, as do disk caches."""
    for cache in gc.get_objects():
        if type(cache) is Cache:
            cache._values.clear()
        elif type(cache) is CACHED_FUNCTION and cache.__module__.startswith("saanphaen."):
            cache.cache_clear()


def _time_cold(browser: Any, url: str, expected: str) -> float:
    _empty_caches()
    return time_request(browser, url, expected)


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the time to derive the figures, as after an upgrade, then each page's time with warm and empty caches."""
    with database_and_folder(run) as (database, folder):
        load_demo(database, folder)
        with closing(open_engine(database, clock=ScriptClock(NOW))) as engine:
            create_demo_accounts(engine)
            draft = add_sample_proposal(engine)  # It proposes a review of 60 days.
            assert draft is not None
            fill(engine)
            run_maintenance(database)
            began = time.perf_counter()
            analytics.refresh(engine)
            yield seconds_since(run, "insight/derive", began)
            with engine.reading() as read:
                yield run.row("insight/tasks", read.session.scalar(text("SELECT count(*) FROM bpm_task")), unit="tasks")
        run_maintenance(database)
        pages = (
            ("heatmap", "/analytics", 'data-step="committee_resolution"'),
            # The cycle calls the plans of provinces and clusters, so this page covers every task of all 94 units.
            ("heatmap-cycle", "/analytics?process=planning-cycle", 'data-step="consolidate"'),
            ("deadline-impact", f"/processes/drafts/{draft.id}", 'data-basis="p90"'),
        )
        requests = range(run.full_or_quick(REQUESTS, 2))
        with closing(Product(database, folder, morning=NOW.isoformat(), prepared=True)) as product:
            browser = product.browser(ADMINISTRATOR)
            for name, page, expected in pages:
                first = _time_cold(browser, page, expected)
                warm = [time_request(browser, page, expected) for _ in requests]
                yield from latency_rows(run, f"insight/{name}", warm, first=first)
                cold = [_time_cold(browser, page, expected) for _ in requests]
                yield from latency_rows(run, f"insight/{name}/empty-caches", cold)
