"""One worker creates audit anchors at intervals and delivers them to a folder and by email."""

from __future__ import annotations

import datetime as dt
import json
import subprocess
import threading
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import text

from saanphaen.engine import Ports, ProcessEngine, PublicKey, SignedAnchor, SigningKey, open_database
from saanphaen.web.administration.audit.anchors.delivery import Deliveries, anchor_delivery_channels
from saanphaen.web.administration.audit.anchors.latest import count_undelivered_anchors
from saanphaen.web.administration.audit.anchors.models import AnchorDelivery
from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord
from saanphaen.web.administration.audit.anchors.worker import Anchoring
from saanphaen.web.core.config.settings import Settings
from tests.integration.administration.operations.conftest import Installation
from tests.support.administration.audit import outsider
from tests.support.clock import ManualClock
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.servers.scripted_smtp import ScriptedSmtp, scripted_smtp_server


@pytest.fixture
def key(tmp_path: Path) -> SigningKey:
    return SigningKey.create(tmp_path / "anchors.pem")


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock()


@pytest.fixture
def engine(database_url: str, clock: ManualClock, key: SigningKey) -> Iterator[ProcessEngine]:
    ports = Ports(duties=(Anchoring(key, every=dt.timedelta(hours=1)),))
    engine = ProcessEngine.open(database_url, clock=clock, ports=ports)
    engine.deploy(process("p").start().user_task("one").end().file())
    yield engine
    engine.close()


def test_a_duty_makes_them_at_intervals_and_only_when_something_changed(
    engine: ProcessEngine, clock: ManualClock
) -> None:
    assert engine.earliest_due() is None
    engine.start("p")
    engine.run_due()
    assert [signed.anchor.sequence for signed in engine.anchors()] == [1]

    engine.start("p")
    engine.run_due()
    assert len(list(engine.anchors())) == 1  # too early
    assert engine.earliest_due() == clock.now() + dt.timedelta(hours=1)

    clock.advance(hours=1)
    engine.run_due()
    assert len(list(engine.anchors())) == 2
    clock.advance(days=9)
    engine.run_due()
    assert len(list(engine.anchors())) == 2  # nothing has changed


@pytest.mark.both_databases
def test_two_workers_make_one(engine: ProcessEngine) -> None:
    for _ in range(20):
        engine.start("p")

    workers = [threading.Thread(target=engine.run_due) for _ in range(4)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()

    (signed,) = engine.anchors()
    assert len(signed.anchor.chains) == 20


def test_an_instance_at_work_is_left_to_the_next_anchor(postgres_url: str, key: SigningKey) -> None:
    engine = ProcessEngine.open(postgres_url)
    engine.deploy(process("p").start().user_task("one").end().file())
    first, second = engine.start("p").id, engine.start("p").id
    database = open_database(postgres_url)
    with database.begin() as busy:
        busy.execute(text("SELECT 1 FROM bpm_process_instance WHERE id = :id FOR UPDATE"), {"id": int(first)})
        (early,) = engine.take_anchors(key)
    (late,) = engine.take_anchors(key)
    database.dispose()
    engine.close()

    assert [[chain.instance_id for chain in signed.anchor.chains] for signed in (early, late)] == [
        [int(second)],
        [int(first)],
    ]


# -- leaving --------------------------------------------------------------------------------------------------------


@pytest.fixture
def clerk() -> Iterator[ScriptedSmtp]:
    with scripted_smtp_server() as opened:
        yield opened


def test_they_are_written_to_a_folder_and_sent_by_mail_once(
    engine: ProcessEngine, clock: ManualClock, tmp_path: Path, clerk: ScriptedSmtp
) -> None:
    settings = Settings(
        audit_export_dir=tmp_path / "out",
        smtp_url=clerk.url,
        mail_from="plan@example.go.th",
        audit_mail_to=("auditor@example.go.th",),
    )
    first, second = Deliveries(engine, settings), Deliveries(engine, settings)  # of two workers
    engine.start("p")
    engine.run_due()

    assert first.send() + second.send() == 2  # one anchor by each of two ways
    clock.advance(hours=2)
    engine.start("p")
    engine.run_due()
    assert second.send() + first.send() == 2

    anchors = list(engine.anchors())
    assert [path.read_bytes() for path in sorted((tmp_path / "out").iterdir())] == [signed.text for signed in anchors]
    assert [taken.receivers for taken in clerk.letters] == [["auditor@example.go.th"]] * 2
    for taken, signed in zip(clerk.letters, anchors, strict=True):
        (attached,) = taken.message.iter_attachments()
        content = attached.get_content()
        assert SignedAnchor.read(content.encode()) == signed
        body = taken.message.get_body(("plain",))
        assert body is not None
        assert signed.hash in body.get_content()


def test_anchors_wait_while_the_export_folder_is_not_mounted(
    engine: ProcessEngine, clock: ManualClock, tmp_path: Path
) -> None:
    folder = tmp_path / "out"
    deliveries = Deliveries(engine, Settings(audit_export_dir=folder))
    engine.start("p")
    engine.run_due()
    assert deliveries.send() == 1
    share = folder.rename(tmp_path / "share")
    clock.advance(hours=2)
    engine.start("p")
    engine.run_due()

    assert deliveries.send() == 0
    folder.mkdir()
    clock.advance(minutes=6)
    assert deliveries.send() == 0
    assert list(folder.iterdir()) == []

    share.replace(folder)
    clock.advance(minutes=6)
    assert deliveries.send() == 1
    assert len(list(folder.iterdir())) == 2


@pytest.mark.both_databases
def test_mail_that_cannot_leave_is_tried_again_later(
    engine: ProcessEngine, clock: ManualClock, clerk: ScriptedSmtp
) -> None:
    settings = Settings(
        smtp_url=clerk.url,
        mail_from="a@b.go.th",
        audit_mail_to=("c@d.go.th",),
    )
    deliveries = Deliveries(engine, settings)
    engine.start("p")
    engine.run_due()
    clerk.answers["greeting"] = "421 closed"
    assert deliveries.send() == 0
    clerk.answers.clear()
    assert deliveries.send() == 0  # not at once

    clock.advance(minutes=6)

    assert deliveries.send() == 1
    assert len(clerk.letters) == 1


def test_a_mailbox_that_is_refused_keeps_no_other_from_its_anchors(
    engine: ProcessEngine, clock: ManualClock, clerk: ScriptedSmtp
) -> None:
    """RFC 5321, 3.3: each receiver is taken or refused alone."""
    full, open_one = "full@example.go.th", "auditor@example.go.th"
    settings = Settings(smtp_url=clerk.url, mail_from="plan@example.go.th", audit_mail_to=(full, open_one))
    deliveries = Deliveries(engine, settings)
    engine.start("p")
    engine.run_due()
    clerk.answers[full] = "452 4.2.2 Full"

    sent = []
    for _ in range(30):
        sent.append(deliveries.send())
        clock.advance(minutes=6)
    with engine.reading() as read:
        waiting = count_undelivered_anchors(read.session, anchor_delivery_channels(settings))
    clerk.answers.clear()
    sent.append(deliveries.send())

    assert sent == [1, *[0] * 29, 1]
    assert [taken.receivers for taken in clerk.letters] == [[open_one], [full]]
    assert waiting == 1


def test_who_got_anchors_before_goes_on_where_they_were(
    engine: ProcessEngine, clock: ManualClock, clerk: ScriptedSmtp
) -> None:
    for _ in range(3):
        engine.start("p")
        engine.run_due()
        clock.advance(hours=1)
    with engine.unit_of_work() as uow:  # as the table stood when all mailboxes had one row
        uow.session.add(AnchorDelivery(channel="mail", delivered=1))
    settings = Settings(smtp_url=clerk.url, mail_from="a@b.go.th", audit_mail_to=("c@d.go.th",))

    run_conversion(engine, "anchor_mailboxes", settings)

    assert Deliveries(engine, settings).send() == 2
    assert Deliveries(engine, replace(settings, audit_mail_to=("new@d.go.th",))).send() == 1


def test_the_worker_lists_its_anchors_outside_the_database(sqlite_url, key, tmp_path) -> None:
    record = SigningRecord(tmp_path)
    record.begin([], key.public)
    ports = Ports(duties=(Anchoring(key, every=dt.timedelta(hours=1), record=record),))
    with ProcessEngine.open(sqlite_url, ports=ports) as engine:
        engine.deploy(process("p").start().end().file())
        engine.start("p")
        engine.work()

        (signed,) = engine.anchors()

    assert record.read() == {key.id: {signed.hash}}


# -- outsiders ------------------------------------------------------------------------------------------------------


@pytest.fixture
def exported(installation: Installation, tmp_path: Path) -> Path:
    """A folder as an auditor gets it."""
    installation.environment["SAANPHAEN_AUDIT_KEY"] = str(tmp_path / "anchors.pem")
    assert installation("audit", "keygen").exit_code == 0
    runs = installation.work(4)
    assert installation("audit", "anchor").exit_code == 0
    installation.complete(runs[1])
    assert installation("audit", "anchor").exit_code == 0
    assert "Nothing to do" in installation("audit", "anchor").stdout
    answer = installation("audit", "export", str(tmp_path / "export"), "--history")
    assert answer.exit_code == 0, answer.output
    return tmp_path / "export"


def test_an_outsider_verifies_with_the_documented_program_alone(exported: Path) -> None:
    answer = outsider(exported)

    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "4 chains hold, 2 anchors hold" in answer.stdout


def test_an_outsider_finds_a_changed_line_and_a_changed_anchor(exported: Path) -> None:
    history = exported / "history.txt"
    lines = history.read_bytes().splitlines(keepends=True)
    history.write_bytes(b"".join([lines[0], lines[1].replace(b'"system"', b'"eve"', 1), *lines[2:]]))
    assert lines[1] != history.read_bytes().splitlines(keepends=True)[1]
    altered = outsider(exported)
    assert (altered.returncode, altered.stdout.count("was altered")) == (1, 1)
    assert "\n0 lines were erased" in altered.stdout
    history.write_bytes(b"".join(lines[:-1]))
    assert outsider(exported).returncode == 1
    history.write_bytes(b"".join(lines))
    assert outsider(exported).returncode == 0
    anchor = min(exported.glob("anchor-*.txt"))
    anchor.write_bytes(anchor.read_bytes().replace(b'"complete":true', b'"complete":false'))
    assert outsider(exported).returncode == 1


@pytest.mark.both_databases
def test_openssl_verifies_an_anchor_as_the_guide_says(exported: Path, tmp_path: Path) -> None:
    guide = (exported / "HOW-TO-VERIFY.txt").read_text("ascii")
    (public,) = exported.glob("*.pub")
    anchor = min(exported.glob("anchor-*.txt"))
    commands = [line.strip() for line in guide.partition("\n1. ")[2].splitlines() if line.startswith("     ")]
    script = "\n".join(commands).replace("anchor-X.txt", str(anchor)).replace("KEY.pub", str(public))

    answer = subprocess.run(["sh", "-ec", script], cwd=tmp_path, capture_output=True, text=True, check=False)

    assert answer.returncode == 0, answer.stderr
    assert "Verified Successfully" in answer.stdout


def test_a_change_of_keys_leaves_old_anchors_verifiable(
    installation: Installation, exported: Path, tmp_path: Path
) -> None:
    old, new = tmp_path / "anchors.pem.pub", tmp_path / "next.pem"
    assert installation("audit", "keygen", str(new)).exit_code == 0
    assert installation("audit", "keygen", str(new)).exit_code == 1  # never overwritten
    assert new.stat().st_mode & 0o077 == 0
    installation.environment["SAANPHAEN_AUDIT_KEY"] = str(new)
    installation.work(1)
    installation("audit", "anchor")
    installation("audit", "export", str(exported), "--history")
    both = ("--public-key", str(old), "--public-key", f"{new}.pub")

    assert installation("audit", "verify", "--anchors", str(exported), *both).exit_code == 0
    assert f"earlier key {PublicKey.read(old).id} is trusted up to anchor 2" in installation("audit", "verify").stdout
    old = old.rename(exported / "old.key")
    both = ("--public-key", str(old), "--public-key", f"{new}.pub")
    only_new = installation("audit", "verify", "--anchors", str(exported), "--json")
    assert only_new.exit_code == 1
    assert [one["anchor"] for one in json.loads(only_new.stdout)["anchor_findings"]] == [1, 2]
    advice = installation("audit", "verify").stdout
    assert f"keys that were not given: {PublicKey.read(old).id}." in advice
    assert "--public-key for each earlier key" in advice
    assert "--public-key" not in installation("audit", "verify", *both).stdout

    with_both_keys = outsider(exported, old, Path(f"{new}.pub"))
    assert with_both_keys.returncode == 0, with_both_keys.stdout + with_both_keys.stderr
    assert f"{old} signed anchors up to number 2\n" in with_both_keys.stdout
    with_old_key = outsider(exported, old)
    assert (with_old_key.returncode, with_old_key.stdout.count("not signed by this key")) == (1, 1)
