"""A person's data is fully exported and anonymised, and the audit log still verifies."""

from __future__ import annotations

import datetime as dt
import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import LargeBinary, delete, insert, select, update

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.migrations.models import metadata_of_all_rooms
from saanphaen.web.administration.privacy.anonymisation import (
    AnonymisationPreview,
    NothingToErase,
    PersonStillActive,
    ReasonNeeded,
    anonymise,
    preview,
    record_privacy_action,
)
from saanphaen.web.administration.privacy.exports import export
from saanphaen.web.administration.privacy.mentions import find_mentions
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.person import PersonUnknown, find_subject, named_subject
from saanphaen.web.administration.privacy.table_descriptions import Treatment
from saanphaen.web.organization.accounts.models import Account, WebSession
from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.participation.invitations.models import WalkIn
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.storage.change_log import Log
from saanphaen.workflows.plans.models import Consultation, Decision, Document, FileRead, Opinion
from tests.support.organization.privacy import erase_all, export_all
from tests.support.plans.writing import add_content_object, chapter, content_of
from tests.support.product import Product

ADMIN = Actor("demo-th-system-admin", "system_admin@TH")
PLANNER = "demo-th52-planner"
CYCLE = "FY2571-NEW"
LAMPANG = f"{CYCLE}/TH-52"


@pytest.fixture(scope="module")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("privacy")
    path = folder / "prepared.db"
    shutil.copyfile(sqlite_template, path)
    product = Product(f"sqlite:///{path}", folder)
    product.open_cycle(["NU1", "TH-51", "TH-52"])
    product.close()
    return path


@pytest.fixture
def product(prepared: Path, tmp_path: Path) -> Iterator[Product]:
    path = tmp_path / "one.db"
    shutil.copyfile(prepared, path)
    product = Product(f"sqlite:///{path}", tmp_path, morning="2026-03-03T02:00:00+00:00", prepared=True)
    yield product
    product.close()


@pytest.fixture
def either(database_url: str, tmp_path: Path) -> Iterator[Product]:
    """The same on both kinds of database, for what each does in its own way."""
    product = Product(database_url, tmp_path)
    product.open_cycle(["NU1", "TH-51", "TH-52"])
    yield product
    product.close()


@pytest.fixture
def name(product: Product) -> str:
    with product.engine.reading() as read:
        person = read.session.get(Person, PLANNER)
        assert person is not None
        return person.name


def leave_traces(product: Product, name: str) -> None:
    """Let the planner work, and others write about the planner."""
    bare = name.removeprefix("นางสาว").removeprefix("นาย").removeprefix("นาง").strip()
    product.act(LAMPANG, "work_plan", {"note": f"ผู้ประสานงาน {name}", "questions": f"ถาม{bare}"})
    with product.engine.unit_of_work(ADMIN) as uow:
        session = uow.session
        document = session.scalars(select(Document).where(Document.unit == "TH-52")).one()
        consultation = Consultation(
            document_id=document.id,
            round=1,
            edition_number=None,
            process_instance_id=None,
            meeting_date=None,
            place="",
            channel="",
            letter_number="",
            held_on=None,
            summary=f"{bare} ชี้แจง",
            opened_at=uow.now,
            closed_at=None,
        )
        session.add(consultation)
        session.flush()
        session.add(
            Opinion(
                consultation_id=consultation.id,
                sector="civil",
                speaker=name,
                on_what="",
                text=f"ตามที่ {bare} เสนอ",
                channel="meeting",
                given_at=uow.now,
                disposition=None,
                reason="",
                answered_at=None,
                answered_by=PLANNER,
            )
        )
        session.add(
            Decision(
                cycle_id=document.cycle_id,
                document_id=document.id,
                body="province_committee",
                subject="plan",
                outcome="approve",
                edition_number=None,
                edition_hash=None,
                comment="เห็นชอบ",
                meeting_no="1/2569",
                meeting_date=None,
                actor=PLANNER,
                capacity="province_strategy@TH-52",
                at=uow.now,
            )
        )
        told = {"by": PLANNER, "who": name}
        session.add(
            Notification(person_id=PLANNER, kind="due_soon", key="a", facts=json.dumps(told), created_at=uow.now)
        )
        session.add(
            Notification(
                person_id=ADMIN.id,
                kind="due_soon",
                key="b",
                facts=json.dumps(told, ensure_ascii=False),
                created_at=uow.now,
            )
        )
        session.flush()


def let_go(product: Product) -> None:
    """End what the planner holds, as in October."""
    for task in product.engine.tasks(assignee=PLANNER, limit=100):
        product.engine.release(task.id, ADMIN)
    with product.engine.unit_of_work() as uow:
        uow.session.execute(
            update(PositionAppointment)
            .where(PositionAppointment.person_id == PLANNER)
            .values(valid_to=uow.now, ended_by="x", end_reason="ย้าย")
        )
    product.clock.advance(minutes=1)


def take_out(product: Product, reason: str = "คำขอที่ 1/2570", actor: Actor = ADMIN) -> str:
    with product.engine.unit_of_work(actor) as uow:
        return erase_all(uow, find_subject(uow.session, PLANNER), reason=reason).reference


def preview_of(product: Product) -> AnonymisationPreview:
    with product.engine.reading() as read:
        return preview(read, find_subject(read.session, PLANNER))


def whole_database(product: Product) -> str:
    """Return every value of every table as one text."""
    said = []
    with product.engine.reading() as read:
        for table in metadata_of_all_rooms().tables.values():
            for row in read.session.execute(select(table)):
                said += [
                    bytes(v).decode("utf-8", "replace") if isinstance(v, bytes | memoryview) else str(v) for v in row
                ]
    return "\n".join(said)


@pytest.mark.both_databases
def test_nothing_of_the_name_is_left_anywhere_and_the_audit_trail_holds(either: Product) -> None:
    product = either
    with product.engine.reading() as read:
        name = read.session.get_one(Person, PLANNER).name
    leave_traces(product, name)
    with product.engine.unit_of_work(ADMIN) as uow:
        record_privacy_action(uow, "export", find_subject(uow.session, PLANNER), reason=f"{name} ขอสำเนา", counts={})
    given, family = name.split()[:2]
    let_go(product)
    assert family in whole_database(product)

    reference = take_out(product, reason=f"คำขอของ {name}")

    left = whole_database(product)
    assert family not in left
    assert given.removeprefix("นางสาว").removeprefix("นาย") not in left
    assert reference in left
    assert product.engine.verify_audit().verified
    assert preview_of(product).rows_to_anonymise == []

    with product.engine.unit_of_work(ADMIN) as uow:
        document = uow.session.scalars(select(Document.id)).first()
        at = uow.now - dt.timedelta(days=800)
        values = {"document_id": document, "file_id": 1, "name": "a.pdf", "sha256": "a", "person_id": PLANNER}
        uow.session.execute(insert(FileRead).values({**values, "capacity": "", "way": "saved", "at": at}))
    for statement in (
        update(FileRead).values(person_id="eve"),
        delete(FileRead),
        update(PrivacyAction).values(actor="eve"),
        delete(PrivacyAction),
    ):
        with pytest.raises(Exception, match="append-only"), product.engine.unit_of_work(ADMIN) as uow:
            uow.session.execute(statement)


def test_acts_of_the_office_stay_under_the_id(product: Product, name: str) -> None:
    leave_traces(product, name)
    let_go(product)

    reference = take_out(product)

    with product.engine.reading() as read:
        session = read.session
        person = session.get(Person, PLANNER)
        assert person is not None
        assert (person.name, person.email, person.left_at is None) == (reference, None, False)
        assert PLANNER in session.scalars(select(Decision.actor)).all()
        assert session.scalars(
            select(PositionAppointment.position).where(PositionAppointment.person_id == PLANNER)
        ).all()
        opinion = session.scalars(select(Opinion)).one()
        assert (opinion.speaker, opinion.answered_by) == (reference, PLANNER)
        account = session.scalars(select(Account).where(Account.person_id == PLANNER)).one()
        assert account.login.startswith("erased-")
        assert (account.password_hash, account.disabled_at is None) == (None, False)
        assert not session.scalars(select(WebSession).where(WebSession.account_id == account.id)).all()
        assert [row.person_id for row in session.scalars(select(Notification))].count(PLANNER) == 0
        act = session.scalars(select(PrivacyAction)).one()
        assert (act.kind, act.person_id, act.actor, act.reason) == ("anonymise", PLANNER, ADMIN.id, "คำขอที่ 1/2570")


def test_the_preview_counts_what_goes_and_what_stays_and_changes_nothing(product: Product, name: str) -> None:
    leave_traces(product, name)
    let_go(product)
    before = whole_database(product)

    found = preview_of(product)

    assert found.is_possible
    goes = {share.table: share.treatment for share in found.rows_to_anonymise}
    assert goes["org_person"] is Treatment.ERASED
    assert goes["bpm_history"] is Treatment.ATTESTED
    assert goes["plan_opinion"] is Treatment.REPLACED
    assert goes["note_notification"] is Treatment.DELETED
    assert [share.table for share in found.rows_kept_by_law if share.table == "plan_decision"] == ["plan_decision"]
    assert whole_database(product) == before


def test_who_still_acts_is_not_taken_out(product: Product, name: str) -> None:
    with pytest.raises(PersonStillActive):
        take_out(product)

    assert name in whole_database(product)


def test_without_a_reason_nobody_is_taken_out(product: Product, name: str) -> None:
    let_go(product)

    with pytest.raises(ReasonNeeded):
        take_out(product, reason="  ")

    assert name in whole_database(product)


def test_only_administrators_take_somebody_out(product: Product, name: str) -> None:
    leave_traces(product, name)
    let_go(product)

    with pytest.raises(NotAuthorized):
        take_out(product, actor=Actor("demo-th52-governor", "governor@TH-52"))

    assert name in whole_database(product)


def test_a_second_time_nothing_is_left_to_take_out(product: Product) -> None:
    let_go(product)
    take_out(product)

    with pytest.raises(NothingToErase):
        take_out(product)


def test_a_speaker_who_is_nobody_of_the_organisation_is_taken_out_by_name(product: Product, name: str) -> None:
    uid = add_content_object(product, chapter("บทนำ"))
    with product.engine.unit_of_work() as uow:  # beside the log, which stays by law
        uow.session.execute(update(ContentObject).values(body='{"name":"โดย นางบัวผัน เดินดี"}'))
    assert "บัวผัน" in content_of(product).items[uid].body.name
    leave_traces(product, "นางบัวผัน เดินดี")

    with product.engine.unit_of_work(ADMIN) as uow:
        done = erase_all(uow, named_subject("นางบัวผัน เดินดี"), reason="คำขอ")
    assert content_of(product).items[uid].body.name == f"โดย {done.reference}", "though the plan was at hand"

    left = whole_database(product)
    assert "เดินดี" not in left
    assert done.counts["plan_opinion"] == 1
    assert name in left
    assert product.engine.verify_audit().verified


def test_an_export_holds_what_the_person_did_and_what_names_them_but_no_secret(product: Product, name: str) -> None:
    leave_traces(product, name)

    with product.engine.reading() as read:
        told = export_all(read, find_subject(read.session, PLANNER))
        mine = json.loads("".join(export(read.session, find_subject(read.session, PLANNER), read.now)))

    tables = told["tables"]
    assert told["name"] == name
    assert tables["org_person"]["rows"][0]["name"] == name
    assert tables["plan_decision"]["rows"][0]["actor"] == PLANNER
    assert any(row["actor"] == PLANNER for row in tables["bpm_history"]["rows"])
    assert {row["person_id"] for row in tables["note_notification"]["rows"]} == {PLANNER}
    assert name in [line["text"] for line in tables["note_notification"]["mentions"]]
    assert not any(table["mentions"] for table in mine["tables"].values())
    assert "password_hash" not in tables["web_account"]["rows"][0]
    assert {row["person_id"] for row in mine["tables"]["note_notification"]["rows"]} == {PLANNER}
    assert all("variables" not in row for row in mine["tables"].get("bpm_process_instance", {"rows": []})["rows"])


def test_whoever_is_unknown_is_told_so(product: Product) -> None:
    with product.engine.reading() as read, pytest.raises(PersonUnknown):
        find_subject(read.session, "nobody")


def test_no_column_of_bytes_but_state_and_hashes_is_searched_in_vain(product: Product) -> None:
    """Names in bytes are found by their UTF-8; what is packed or sealed would hide them."""
    found = {
        f"{name}.{column.name}"
        for name, table in metadata_of_all_rooms().tables.items()
        for column in table.columns
        if isinstance(column.type, LargeBinary)
    }

    assert found <= {
        "bpm_history.hash",
        "bpm_process_instance.history_head",
        "bpm_state_part.data",
        "bpm_resource.content",
        "bpm_draft_file.content",
        "bpm_draft_past.content",
        "bpm_anchor.content",
        "bpm_anchor.signature",
        "bpm_removal.head",
        "bpm_removal.fingerprints",
        "bpm_removal.hash",
        "paper_font.body",  # a typeface
        "paper_file.body",  # packed, but only a print of content, whose texts are searched in the content_ tables
        "committee_pack.body",  # the same
        "paper_book.pdf",  # the same
        "paper_book.docx",
        "paper_requested_forms.pdf",
        "paper_requested_forms.docx",
        "paper_requested_forms.xlsx",
        "paper_requested_forms.summary",
        "paper_earlier_book.pdf",
        "paper_earlier_book.docx",
        "paper_public_book.pdf",
        "plan_issued_file.pdf",  # a print of its `data` column, which is searched
        "paper_letter.pdf",  # stays by law, like minutes that were uploaded
        "paper_letter.docx",
        "paper_letterhead.emblem",
    }


def test_a_guest_who_checked_in_under_two_spellings_is_anonymised(product: Product, name: str) -> None:
    leave_traces(product, name)
    guest = named_subject("นางสมศรี ใจงาม")
    with product.engine.unit_of_work(ADMIN) as uow:
        arrival = {"consultation_id": uow.session.scalar(select(Consultation.id)), "arrived_at": uow.now}
        uow.session.execute(
            insert(WalkIn), [{"name": spelling, "sector": "civil", **arrival} for spelling in guest.names]
        )

        reference = anonymise(uow, guest, reason="คำขอ").reference

        assert set(uow.session.scalars(select(WalkIn.name))) == {reference, f"{reference} (2)"}


def test_a_speaker_gets_their_own_opinion_without_who_answered_it(product: Product) -> None:
    leave_traces(product, "นางบัวผัน เดินดี")

    with product.engine.reading() as read:
        (opinion,) = export_all(read, named_subject("นางบัวผัน เดินดี"))["tables"]["plan_opinion"]["rows"]

    assert (opinion["speaker"], opinion["text"]) == ("นางบัวผัน เดินดี", "ตามที่ บัวผัน เดินดี เสนอ")
    assert PLANNER not in opinion.values()


def test_a_citizen_with_the_same_name_and_mail_to_a_colleague_stay(product: Product, name: str) -> None:
    leave_traces(product, name)
    let_go(product)
    with product.engine.unit_of_work(ADMIN) as uow:
        mail = {"notification_id": 1, "channel": "email", "kind": "due_soon", "state": "waiting", "digest": False}
        mail |= {"created_at": uow.now, "attempts": 0, "trouble": "", "texts": ""}
        uow.session.execute(insert(Delivery).values(person_id="colleague", asked_by=PLANNER, **mail))
        subject = find_subject(uow.session, PLANNER)
        questions = find_mentions(uow, subject).questions(for_erasure=True)
        answers = {question.passage.key: question.cell.column != "speaker" for question in questions}

        anonymise(uow, subject, reason="คำขอ", answers=answers)

        assert uow.session.scalar(select(Opinion.speaker)) == name
        assert uow.session.scalar(select(Delivery.person_id).filter_by(asked_by=PLANNER)) == "colleague"


def test_the_search_of_an_edition_keeps_a_longer_name(product: Product) -> None:
    lines = ["โดย นางบัวผัน เดินดี", "โดย นางบัวผัน เดินดีมาก"]
    add_content_object(product, chapter("บทนำ", *lines))
    with product.engine.unit_of_work(ADMIN) as uow:
        subject = named_subject("นางบัวผัน เดินดี")
        (question,) = find_mentions(uow, subject).questions(for_erasure=True)

        anonymise(uow, subject, reason="คำขอ", answers={question.passage.key: False})

        log = Log(uow.session, uow.session.scalar(select(ContentObject.document_id)))
        assert list(map(log.without_erased_names, lines)) == ["โดย …", lines[1]]
