"""Measures the heatmap and a draft's deadline impact: `python -m tests.benchmarks.insight [sqlite] [postgresql]`."""

from __future__ import annotations

import functools
import gc
import math
import statistics
import sys
import time
from contextlib import closing
from unittest.mock import patch

from sqlalchemy import text

from engine.cache import Cache
from tests.benchmarks.databases import main
from tests.benchmarks.insight_history import fill
from tests.support.product import Product
from web.accounts.demo import create_demo_accounts
from web.cli.bench.bulk import settle
from web.demo.people import ADMINISTRATOR
from web.demo.sample_proposal import add_sample_proposal
from workflows import analytics, demo
from workflows.files.store import DirectoryStore
from workflows.install import open_engine
from workflows.papers import manuscripts
from workflows.replay.clock import ScriptClock
from workflows.replay.script import at

NOW = at("2026-12-21")
REQUESTS = 20
CACHED_FUNCTION = type(functools.cache(len))


def prepare(url, folder):
    """Create the history and the proposal of a 60-day review, and return the draft's ID."""
    with patch.object(manuscripts, "printed", return_value=b"paper"):
        demo.load(url, now=NOW, store=DirectoryStore(folder / "files"))
    with closing(open_engine(url, clock=ScriptClock(NOW))) as engine:
        create_demo_accounts(engine)
        draft = add_sample_proposal(engine)
        fill(engine)
        settle(url)
        began = time.perf_counter()
        analytics.refresh(engine)
        seconds = time.perf_counter() - began
        with engine.reading() as read:
            tasks = read.session.scalar(text("SELECT count(*) FROM bpm_task"))
    print(f"Deriving the figures of {tasks:,} tasks, as after an upgrade, took {seconds:.1f} s.", flush=True)
    settle(url)
    return draft.id


def empty_caches():
    """Empty the product's `Cache` objects and cached functions. Compiled templates and SQL stay, as do disk caches."""
    for one in gc.get_objects():
        if type(one) is Cache:
            one._values.clear()
        elif type(one) is CACHED_FUNCTION and one.__module__.partition(".")[0] in {"engine", "workflows", "web"}:
            one.cache_clear()


def milliseconds(browser, url, expected, *, cold):
    if cold:
        empty_caches()
    began = time.perf_counter()
    answer = browser.get(url)
    elapsed = time.perf_counter() - began
    assert answer.status_code == 200, answer.status
    assert expected in answer.text, f"{url} lacks {expected}"
    return elapsed * 1000


def measure(url, folder):
    draft = prepare(url, folder)
    pages = (
        ("heatmap", "/analytics", 'data-step="committee_resolution"', 300),
        # The cycle calls the plans of provinces and clusters, so this page covers every task of all 94 units.
        ("heatmap-cycle", "/analytics?process=planning-cycle", 'data-step="consolidate"', 300),
        ("deadline-impact", f"/processes/drafts/{draft}", 'data-basis="p90"', 2000),
    )
    with closing(Product(url, folder, morning=NOW.isoformat(), prepared=True)) as product:
        browser = product.browser(ADMINISTRATOR)
        for name, page, expected, target in pages:
            first = milliseconds(browser, page, expected, cold=True)
            print(f"insight/{name}, first request: {first:.0f} ms")
            for caches in ("warm", "empty"):
                times = sorted(milliseconds(browser, page, expected, cold=caches == "empty") for _ in range(REQUESTS))
                p95 = times[math.ceil(0.95 * REQUESTS) - 1]
                print(
                    f"insight/{name}, {caches} caches: median {statistics.median(times):.0f} ms, p95 {p95:.0f} ms"
                    f" (target {target} ms: {'met' if p95 <= target else 'MISSED'})",
                    flush=True,
                )


if __name__ == "__main__":
    main(sys.argv[1:], measure)
