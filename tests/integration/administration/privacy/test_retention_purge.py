"""The retention purge previews and deletes expired data and unreferenced files, and keeps files in use."""

from __future__ import annotations

import datetime as dt
import io
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import delete, func, select

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.backups.data_folder import DataFolder
from saanphaen.web.administration.operations.errors import DeletionPaused
from saanphaen.web.administration.privacy import retention
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.worker import EVERY, DailyPurge
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.models import Account, WebSession
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.plans.editions.files import add_file
from saanphaen.workflows.plans.handover.file_copies import get_or_start_draft
from saanphaen.workflows.plans.models import Document, FileRead, PlanFile
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.processes.tasks.models import TaskDraft
from tests.support.files.hostile_files import PDF, office
from tests.support.product import Product

PERSON = "demo-th52-planner"
LONG_AGO = 10_000  # days


@pytest.fixture
def product(database_url: str, tmp_path: Path) -> Iterator[Product]:
    product = Product(database_url, tmp_path)
    product.open_cycle(["TH-52"])
    yield product
    product.close()


@pytest.fixture
def store(tmp_path: Path) -> DirectoryStore:
    return DirectoryStore(tmp_path / "files")


def age(path: Path) -> None:
    os.utime(path, (1_000_000_000, 1_000_000_000))


def fill(product: Product, days: int) -> None:
    """Write one row of every kind that was last touched so many days ago."""
    with product.engine.unit_of_work(SYSTEM) as uow:
        session, at = uow.session, uow.now - dt.timedelta(days=days)
        document = session.scalars(select(Document.id)).first()
        account = session.scalars(select(Account.id)).first()
        assert document is not None
        assert account is not None
        session.add_all(
            [
                Notification(person_id=PERSON, kind="due_soon", key=f"k{days}", facts="{}", created_at=at),
                TaskDraft(task_id=f"t{days}", person_id=PERSON, version=1, typed="{}", updated_at=at, previous=None),
                FileRead(
                    document_id=document,
                    file_id=1,
                    name="a.pdf",
                    sha256="a",
                    person_id=PERSON,
                    capacity="",
                    way="saved",
                    at=at,
                ),
                WebSession(
                    token_hash=f"h{days}",
                    account_id=account,
                    stage="full",
                    capacity="",
                    authority="",
                    created_at=at,
                    last_seen_at=at,
                    confirmed_at=at,
                    expires_at=at,
                    ended_at=None,
                    end_reason=None,
                    address="",
                    browser="",
                ),
            ]
        )
        session.flush()


def left(product: Product) -> dict[str, int]:
    kinds = (Notification, TaskDraft, FileRead, WebSession)
    with product.engine.reading() as read:
        return {kind.__tablename__: read.session.scalar(select(func.count()).select_from(kind)) or 0 for kind in kinds}


@pytest.mark.both_databases
def test_what_is_over_its_time_goes_and_the_rest_stays(product: Product, store: DirectoryStore) -> None:
    fill(product, LONG_AGO)
    fill(product, 30)
    before = left(product)
    shown = {each.kind: each.count for each in retention.count_expired(product.engine, Settings(), store)}

    assert left(product) == before
    swept = {each.kind: each.count for each in retention.purge_expired(product.engine, Settings(), store)}

    assert swept == shown
    assert {kind: swept[kind] for kind in before} == dict.fromkeys(before, 1)
    assert left(product) == {kind: count - 1 for kind, count in before.items()}
    with product.engine.reading() as read:
        (act,) = read.session.scalars(select(PrivacyAction)).all()
        assert (act.kind, act.counts) == ("sweep_reads", '{"plan_file_read": 1}')
    assert product.engine.verify_audit().verified


def purged_files(product: Product, store: DirectoryStore, *, after_days: int = 0) -> int:
    product.clock.advance(days=after_days)
    shown = retention.count_expired(product.engine, Settings(), store)[-1]
    assert retention.purge_expired(product.engine, Settings(), store)[-1] == shown
    return shown.count


def attach(product: Product, stored) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        document = uow.session.scalars(select(Document).where(Document.unit == "TH-52")).one()
        edition = get_or_start_draft(uow.session, document, actor=SYSTEM, now=uow.now)
        add_file(
            uow.session,
            document,
            stored,
            name=f"{stored.size}.pdf",
            role=FileRole.ATTACHMENT,
            actor=SYSTEM,
            now=uow.now,
            edition=edition,
        )


@pytest.mark.both_databases
def test_a_file_goes_two_weeks_after_it_was_last_found_newly_unused(product: Product, store: DirectoryStore) -> None:
    purged_files(product, store)  # The empty folder is adopted.
    contents = (PDF, office(), PDF + b"%%EOF", PDF + b"\n%%EOF")
    used, lost, sent_again, used_again = (store.put(io.BytesIO(content)) for content in contents)
    attach(product, used)
    crashed = store.receive(io.BytesIO(office({"a.xml": b"<a/>"})))
    for path in (*store.stored_paths(), *store.unfinished_uploads()):
        age(path)

    assert purged_files(product, store) == 1
    assert list(store.unfinished_uploads()) == []
    os.utime(store.path_of(sent_again.sha256), (1_100_000_000, 1_100_000_000))
    attach(product, used_again)
    assert purged_files(product, store, after_days=13) == 0
    with product.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(delete(PlanFile).filter_by(sha256=used_again.sha256))
    assert purged_files(product, store, after_days=1) == 1
    assert not store.path_of(lost.sha256).exists()
    assert purged_files(product, store, after_days=14) == 2
    assert [path.name for path in store.stored_paths()] == [used.sha256]
    crashed.drop()


@pytest.mark.parametrize("owner", ["", "another"])
def test_a_wrong_database_deletes_no_file_even_after_an_upload(product: Product, store: DirectoryStore, owner) -> None:
    theirs = store.put(io.BytesIO(office()))
    if owner:
        DataFolder(store.root.parent).assign(owner)
    attach(product, store.put(io.BytesIO(PDF)))
    age(store.path_of(theirs.sha256))

    for days in (0, 15):
        with pytest.raises(DeletionPaused, match="another installation"):
            purged_files(product, store, after_days=days)

    assert store.path_of(theirs.sha256).exists()


def test_bytes_that_are_sent_again_meanwhile_are_not_taken_for_lost(store: DirectoryStore) -> None:
    stored = store.put(io.BytesIO(PDF))
    path = store.path_of(stored.sha256)
    age(path)

    store.put(io.BytesIO(PDF))

    assert store.remove_unused([path], before=1_500_000_000) == []
    assert path.is_file()


def test_the_worker_purges_at_its_first_look_and_then_once_a_day(product: Product, store: DirectoryStore) -> None:
    daily = DailyPurge(product.engine, Settings(), store)
    now = product.clock.now()
    fill(product, LONG_AGO)

    daily(now)
    fill(product, LONG_AGO + 1)
    after_first = left(product)
    daily(now + EVERY / 2)
    assert left(product) == after_first
    daily(now + EVERY)

    assert left(product)["note_notification"] == after_first["note_notification"] - 1
