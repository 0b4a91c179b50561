"""The worker and several pages refresh the figures at the same time."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from saanphaen.workflows.deadlines.analytics import refresh, refreshing
from saanphaen.workflows.deadlines.analytics.facts import derive_facts
from tests.integration.deadlines.analytics.conftest import complete, review, steps


@pytest.mark.both_databases
def test_simultaneous_refreshes_share_a_backlog_and_miss_no_completion(engine, monkeypatch):
    def recorded(uow, ids, revision):
        derived.extend(ids)
        derive_facts(uow, ids, revision)

    derived = []
    monkeypatch.setattr(refreshing, "_BATCH_INSTANCES", 2)
    monkeypatch.setattr(refreshing, "derive_facts", recorded)
    engine.deploy(review())
    started = [int(engine.start("p").id) for _ in range(12)]
    with ThreadPoolExecutor(4) as pool:
        assert all(pool.map(refresh, [engine] * 4))
        assert sorted(derived) == started
        running = []
        for _ in started:
            running += (pool.submit(refresh, engine) for _ in range(2))
            complete(engine, "write")
        assert all(one.result() for one in running)

    found = steps(engine)
    assert (found["write"].completed, found["write"].open, found["review"].open) == (12, 0, 12)
