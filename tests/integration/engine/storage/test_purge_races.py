"""A purge stays correct when it is interrupted, and while other transactions work."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from saanphaen.engine import AnchorSeries, SigningKey, TaskFollowed
from saanphaen.engine.purge import service
from tests.support.core.lock_waits import wait_until_blocked
from tests.support.engine.purging import AT_ONCE

pytestmark = pytest.mark.both_databases


def complete_reversibly(embedded, element):
    task = embedded.task(element)
    with embedded.engine.unit_of_work() as uow, uow.reopenings.keeping(task.id) as journal:
        uow.tasks.complete(task.id)
    assert journal.is_reversible
    return task


def test_a_large_tree_that_a_crash_interrupts_cannot_be_revived_and_is_finished_later(embedded, monkeypatch):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", 3)
    embedded.start("fan", {"items": list(range(7))})
    task = complete_reversibly(embedded, "last")
    delete_instances, batches = service.delete_instances, []

    def crash_in_second_batch(tx, instance_ids):
        delete_instances(tx, instance_ids)
        batches.append(len(instance_ids))
        if len(batches) == 2:
            raise SystemExit

    monkeypatch.setattr(service, "delete_instances", crash_in_second_batch)
    with pytest.raises(SystemExit):
        embedded.purge()

    audit = embedded.restart().engine.verify_audit()
    assert (audit.verified, audit.instances, audit.removed) == (True, 5, 3)
    with pytest.raises(TaskFollowed), embedded.engine.unit_of_work() as uow:
        uow.reopenings.reopen(task.id)
    report = embedded.purge()
    assert (report.deleted, report.trees, batches, embedded.ids()) == (5, 1, [3, 3, 3, 2], [])


def test_long_histories_make_smaller_batches(embedded, monkeypatch):
    instance_ids = [embedded.ended() for _ in range(5)]
    monkeypatch.setattr(service, "ENTRIES_PER_BATCH", 2 * len(embedded.engine.history(instance_ids[0])))
    delete_instances, batches = service.delete_instances, []
    monkeypatch.setattr(
        service, "delete_instances", lambda tx, ids: (batches.append(len(ids)), delete_instances(tx, ids))
    )

    assert (embedded.purge().deleted, batches) == (5, [2, 2, 1])


def test_an_instance_whose_completion_is_being_withdrawn_stays(embedded):
    instance = embedded.start("simple")
    task = complete_reversibly(embedded, "work")

    with ThreadPoolExecutor() as pool, embedded.engine.unit_of_work() as uow:
        uow.reopenings.reopen(task.id)
        purging = pool.submit(embedded.purge)
        wait_until_blocked(embedded.url)

    assert purging.result().deleted == 0
    embedded.complete("work", instance=instance)


def test_an_instance_that_is_starting_keeps_the_subject_of_its_key(embedded):
    embedded.ended("order-1")

    with ThreadPoolExecutor() as pool, embedded.engine.unit_of_work() as uow:
        uow.instances.get(uow.instances.start("simple", business_key="order-1").id)
        purging = pool.submit(embedded.purge)
        wait_until_blocked(embedded.url)

    assert (purging.result().deleted, embedded.row_counts()["bpm_subject"]) == (1, 1)


def test_purges_run_beside_each_other_and_beside_work_anchoring_and_verification(embedded, monkeypatch, tmp_path):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", 3)
    engine, key = embedded.engine, SigningKey.create(tmp_path / "audit.key")

    def work():
        for _ in range(8):
            embedded.ended("same key")
            embedded.complete("last", instance=embedded.start("fan", {"items": [1, 2, 3, 4]}))
            embedded.clock.advance(seconds=1)

    def purge():
        return engine.purge(older_than=AT_ONCE).deleted

    def verify():
        with AnchorSeries([key.public]) as series:
            series.add(engine.anchors())
            report = engine.verify_audit(anchors=series)
        assert (report.findings, report.anchor_findings) == ((), ())
        return report.removed

    def repeat(action):
        results = []
        while not working.done():
            results.append(action())
        return [*results, action()]

    with ThreadPoolExecutor(5) as pool:
        working = pool.submit(work)
        actions = (purge, purge, verify, lambda: engine.take_anchors(key))
        first, second, *_ = [running.result() for running in [pool.submit(repeat, action) for action in actions]]
    working.result()

    assert sum(first) + sum(second) == verify() == 48
    assert (embedded.ids(), embedded.row_counts()["bpm_subject"]) == ([], 0)
