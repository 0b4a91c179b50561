"""The audit log records a purge, still agrees with its anchors, and excuses nothing else."""

from __future__ import annotations

import io
import json

import pytest
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import Actor, AnchorSeries, SigningKey, file_name
from saanphaen.engine.audit.trail import GENESIS, ChainEntry, digest
from saanphaen.engine.purge import service
from saanphaen.engine.store import HistoryRow, InstanceRow
from saanphaen.web.administration.audit.anchors import verify

pytestmark = pytest.mark.both_databases


@pytest.fixture
def key(tmp_path):
    return SigningKey.create(tmp_path / "audit.key")


def findings(embedded, key):
    with AnchorSeries([key.public]) as series:
        series.add(embedded.engine.anchors())
        report = embedded.engine.verify_audit(anchors=series)
    assert report.anchor_findings == ()
    return [(finding.instance_id, finding.reason) for finding in report.findings]


def export_verifies(embedded, key, folder):
    with (folder / "history.txt").open("wb") as file:
        embedded.engine.export_history(file)
    for signed in embedded.engine.anchors():
        (folder / file_name(signed)).write_bytes(signed.text)
    (folder / "key.pub").write_bytes(key.public.pem)
    return verify.main([str(folder), str(folder / "key.pub")]) == 0


def test_old_and_new_anchors_verify_after_a_purge(embedded, key, tmp_path):
    running = embedded.start("simple")
    anchored_midway = embedded.start("simple", {"name": "Somchai"}, "order-7")
    embedded.ended()
    embedded.engine.take_anchors(key)
    embedded.complete("work", instance=anchored_midway)
    embedded.ended()

    assert embedded.purge(actor=Actor("archivist", "records")).deleted == 3
    assert findings(embedded, key) == []

    with embedded.engine.reading() as uow:
        assert uow.anchors.is_due()
    (anchor,) = embedded.engine.take_anchors(key)
    assert len(anchor.anchor.chains) == 3
    assert embedded.engine.take_anchors(key) == []
    embedded.complete("work", instance=running)
    embedded.ended()
    embedded.engine.take_anchors(key)
    assert findings(embedded, key) == []
    assert export_verifies(embedded, key, tmp_path)

    embedded.engine.export_history(export := io.BytesIO())
    assert json.loads(export.getvalue().splitlines()[-1][65:])[3:6] == ["archivist", "records", "instance_removed"]
    assert b"Somchai" not in export.getvalue()
    assert b"order-7" not in export.getvalue()


def test_the_triggers_refuse_every_other_deletion(embedded):
    embedded.ended()
    embedded.purge()
    embedded.ended()
    running = embedded.start("simple").id

    for statement in (
        "DELETE FROM bpm_history",
        "DELETE FROM bpm_removal",
        "UPDATE bpm_removal SET actor = 'eve'",
        (
            "INSERT INTO bpm_removal SELECT id, history_count + 1, started_at, '', '', history_head, history_head,"
            f" history_head, false FROM bpm_process_instance WHERE id = {running}"
        ),
    ):
        with pytest.raises(DBAPIError, match=r"append-only|only an ended instance"):
            embedded.sql(statement)


@pytest.mark.parametrize(
    ("statement", "reason"),
    [
        ("DELETE FROM bpm_removal", "but it was removed"),
        ("UPDATE bpm_removal SET actor = 'eve'", "but it was altered"),
    ],
)
def test_a_missing_or_altered_removal_record_is_detected(embedded, key, tmp_path, statement, reason):
    instance_id = embedded.ended()
    embedded.purge()
    embedded.engine.take_anchors(key)

    embedded.forge(statement)

    ((found_id, found_reason),) = findings(embedded, key)
    assert found_id == instance_id
    assert reason in found_reason
    assert not export_verifies(embedded, key, tmp_path)


def test_a_removal_record_does_not_cover_for_an_instance_that_still_exists(embedded, key):
    instance_id = embedded.ended()

    embedded.sql(
        "INSERT INTO bpm_removal SELECT id, history_count + 1, ended_at, '', '', history_head, history_head,"
        " history_head, false FROM bpm_process_instance"
    )

    assert findings(embedded, key) == [(instance_id, "Expected no rows of a purged instance, but it has some.")]


def rewrite_chain(embedded, instance_id, change):
    """Replace a chain with a changed one whose hashes are consistent, which only an anchor can reveal."""
    entries = change(embedded.engine.history(instance_id))
    embedded.forge(f"DELETE FROM bpm_history WHERE instance_id = {instance_id}")
    head = GENESIS
    with embedded.connected() as connection:
        for seq, entry in enumerate(entries, 1):
            row = ChainEntry(int(instance_id), seq, entry.at, "eve", "", entry.kind, entry.element_id, "{}")
            head = digest(head, row)
            connection.execute(HistoryRow.__table__.insert(), {**row._asdict(), "hash": head})
        connection.execute(InstanceRow.__table__.update().values(history_count=len(entries), history_head=head))


@pytest.mark.parametrize(
    ("change", "reason"),
    [(list, "rewritten"), (lambda entries: entries[:2], "but the chain has 2")],
    ids=["altered", "cut"],
)
def test_a_purge_does_not_excuse_a_chain_that_differs_from_an_earlier_anchor(embedded, key, tmp_path, change, reason):
    instance = embedded.start("simple")
    embedded.engine.take_anchors(key)
    embedded.complete("work")
    rewrite_chain(embedded, instance.id, change)
    embedded.engine.take_anchors(key)  # The latest anchor agrees with the forgery.

    assert embedded.purge().deleted == 1

    ((_instance_id, found_reason),) = findings(embedded, key)
    assert reason in found_reason
    assert not export_verifies(embedded, key, tmp_path)


@pytest.mark.parametrize("batch_size", [2, 200])
def test_a_tree_with_a_damaged_chain_stays_whole(embedded, monkeypatch, batch_size):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", batch_size)
    root = embedded.start("fan", {"items": [1, 2, 3]}).id
    embedded.complete("last")
    tree = embedded.ids()
    embedded.ended()
    embedded.forge(f"UPDATE bpm_history SET actor = 'eve' WHERE instance_id = {tree[1]} AND seq = 2")

    report = embedded.purge()

    assert (report.deleted, [(left.instance_id, left.reason) for left in report.left]) == (1, [(root, "audit_damaged")])
    assert embedded.ids() == tree
    assert not embedded.engine.verify_audit().verified
