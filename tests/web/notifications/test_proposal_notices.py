"""Approvers and authors are notified of process proposals and their comments."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import update

from saanphaen.engine import Actor, RepairAct, RepairPlan, RepairStep
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.processes.repairs import ask_for_repair
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.processes.office_pages import MailServer
from tests.support.processes.statutory_step import files_of
from tests.support.product import Product
from tests.support.web import Browser

PLANNER = "province_strategy@TH-52"
SMALL = process("small", "งานย่อย").start().user_task("work", groups=PLANNER, form="decide").end()
FILES = files_of(SMALL)


@pytest.fixture
def product(sqlite_template: Path, tmp_path: Path) -> Iterator[Product]:
    """The product with its two administrators."""
    shutil.copyfile(sqlite_template, tmp_path / "test.db")
    product = Product(f"sqlite:///{tmp_path / 'test.db'}", tmp_path)
    yield product
    product.close()


@pytest.fixture
def administrators(product: Product) -> tuple[str, str]:
    """Who proposes, and who approves."""
    with product.engine.reading() as read:
        first, second = sorted({holder.person for holder in holders_of_any(read.session, [ADMIN], read.now)})
    return first, second


def propose(product: Product, author: str) -> int:
    """Propose a new process; returns its draft."""
    with product.engine.unit_of_work(Actor(author, ADMIN, frozenset({ADMIN}))) as uow:
        return uow.proposals.submit(FILES, note="เพิ่มงานย่อย").id


def told(product: Product, person: str) -> list[tuple[MessageKind, bool]]:
    """Return what a person was told of processes, the newest first, and whether they have read it."""
    with product.engine.reading() as read:
        return [
            (one.kind, one.read_at is not None)
            for one in list_notifications(read.session, person)
            if "draft" in one.facts
        ]


def act(browser: Browser, draft: int, name: str, note: str = "") -> None:
    found = re.search(r'name="revision" value="(\d+)"', browser.get(f"/processes/drafts/{draft}").text)
    assert found is not None
    answer = browser.post(f"/processes/drafts/{draft}/{name}", {"revision": found[1], "note": note})
    assert answer.status_code == 303


def test_whoever_may_approve_is_told_and_finds_it_where_they_look_for_work(
    product: Product, administrators: tuple[str, str]
) -> None:
    author, other = administrators

    draft = propose(product, author)

    assert told(product, author) == []
    assert told(product, other) == [(MessageKind.PROPOSAL_WAITS, False)]
    browser = product.browser(other, ADMIN)
    listed = browser.get("/notifications").text
    assert "การแก้ไขกระบวนการ “งานย่อย” รอท่านพิจารณาอนุมัติ: เพิ่มงานย่อย" in listed
    link = re.search(r'href="(/notifications/\d+)"', listed)
    assert link is not None
    assert browser.get(link[1]).location == f"/processes/drafts/{draft}"
    assert f'href="/processes/drafts/{draft}"' in browser.get("/tasks").text
    assert f'href="/processes/drafts/{draft}"' not in product.browser(author, ADMIN).get("/tasks").text
    planner = product.holder(PLANNER).actor.id
    assert told(product, planner) == []
    assert "งานย่อย" not in product.browser(planner).get("/tasks").text


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("approve", "ที่ท่านเสนอได้รับอนุมัติและมีผลใช้แล้ว (ดีแล้ว)"),
        ("give_back", "ที่ท่านเสนอถูกส่งกลับให้แก้ไข (ดีแล้ว)"),
    ],
)
def test_the_author_is_told_what_became_of_it_with_the_note(
    product: Product, administrators: tuple[str, str], name: str, words: str
) -> None:
    author, other = administrators
    draft = propose(product, author)

    act(product.browser(other, ADMIN), draft, name, "ดีแล้ว")

    assert told(product, author) == [(MessageKind.PROPOSAL_DECIDED, False)]
    assert words in product.browser(author, ADMIN).get("/notifications").text
    assert told(product, other) == [(MessageKind.PROPOSAL_WAITS, True)]  # nobody is asked any more


def test_a_generated_title_is_told_in_the_readers_language(product, administrators):
    author, other = administrators
    renamed = process("small", "Trip (ร่างแก้ไขจากรุ่น 2)").start().user_task("work", groups=PLANNER, form="decide").end()
    with product.engine.unit_of_work(Actor(author, ADMIN, frozenset({ADMIN}))) as uow:
        uow.proposals.submit(files_of(renamed), note="Shorter")
    browser = product.browser(other, ADMIN)
    browser.post("/preferences/language", {"language": "en"})

    assert "“Trip (draft from version 2)” is waiting" in browser.get("/notifications").text


def test_the_requester_is_notified_only_of_a_migration_that_leaves_a_case_behind(product, administrators):
    requester, other = administrators
    source = product.engine.deploy(FILES).definitions[0]
    migrated, staying = (product.engine.start("small").id for _case in range(2))
    renamed = process("small", "งานใหม่").start().user_task("work", groups=PLANNER, form="decide").end()
    product.engine.deploy(files_of(renamed))
    plan = product.engine.plan_migration("small", 1, 2)
    with product.engine.unit_of_work(Actor(requester, ADMIN, frozenset({ADMIN}))) as uow:
        uow.migration_batches.begin(plan, only=[migrated], reason="รุ่นใหม่")
        batch = uow.migration_batches.begin(replace(plan, elements={}), only=[staying], reason="รุ่นใหม่")

    product.engine.run_due()

    assert [product.engine.instance(case).version for case in (migrated, staying)] == [2, 1]
    with product.engine.reading() as read:
        (message,) = (item for item in list_notifications(read.session, requester) if "batch" in item.facts)
        assert not any("batch" in item.facts for item in list_notifications(read.session, other))
    browser = product.browser(requester, ADMIN)
    assert "ไม่ได้ย้าย 1 เรื่องของกระบวนการ “งานย่อย”" in browser.get("/notifications").text
    results = browser.get(f"/notifications/{message.id}").location
    assert results == f"/processes/{source.id}/moved?batch={batch.id}&state=stays"
    assert f"only={staying}" in browser.get(results).text

    with product.engine.unit_of_work() as uow:
        stored = uow.session.get_one(Notification, message.id)
        assert stored.kind == MessageKind.NOT_MIGRATED
        stored.kind = MessageKind.PROPOSAL_DECIDED
    run_conversion(product.engine, "migration_notices")
    assert "ไม่ได้ย้าย 1 เรื่อง" in browser.get("/notifications").text


def test_what_is_taken_back_and_proposed_again_is_told_again(product: Product, administrators: tuple[str, str]) -> None:
    author, other = administrators
    draft = propose(product, author)
    browser = product.browser(author, ADMIN)

    act(browser, draft, "withdraw")
    assert told(product, other) == [(MessageKind.PROPOSAL_WAITS, True)]
    with product.engine.unit_of_work(Actor(author, ADMIN, frozenset({ADMIN}))) as uow:
        uow.proposals.propose(draft, revision=uow.drafts.get(draft).revision, note="อีกครั้ง")

    assert told(product, other) == [(MessageKind.PROPOSAL_WAITS, False), (MessageKind.PROPOSAL_WAITS, True)]


def test_the_author_is_told_of_a_comment_and_who_asked_of_its_answer(
    product: Product, administrators: tuple[str, str]
) -> None:
    draft = f"/processes/drafts/{propose(product, administrators[0])}"
    author, second = (product.browser(one, ADMIN) for one in administrators)

    second.post(f"{draft}/comments", {"step": "work", "text": "ทำไมต้องมี"})
    asked = [told(product, one).count((MessageKind.DRAFT_COMMENT, False)) for one in administrators]
    assert re.search("“งานย่อย” รอคำตอบ: ทำไมต้องมี", author.get("/notifications").text)
    (comment,) = re.findall(r'name="comment" value="(\d+)"', author.get(draft).text)
    author.post(f"{draft}/comments", {"comment": comment, "text": "ตามระเบียบ"})

    assert (asked, [told(product, one).count((MessageKind.DRAFT_COMMENT, False)) for one in administrators]) == (
        [1, 0],
        [0, 1],
    )
    assert "มีคำตอบแล้ว: ตามระเบียบ" in second.get("/notifications").text


@pytest.mark.parametrize("is_done", [False, True])
def test_no_email_asks_to_approve_a_repair_of_a_step_that_a_colleague_has_done(product, administrators, is_done):
    author, other = administrators
    engine, sent = product.engine, []
    courier = Courier(engine, {Channel.EMAIL: MailServer(sent.append)}, lambda: product.app)
    engine.deploy(FILES)
    run = engine.start("small").id
    with engine.unit_of_work() as uow:
        uow.session.execute(update(Person).values(email=Person.id + "@example.go.th"))
    skip = RepairStep(RepairAct.SKIP, (engine.tokens(run)[0].id,))
    with engine.unit_of_work(Actor(author, ADMIN, frozenset({ADMIN}))) as uow:
        ask_for_repair(uow, RepairPlan(run, (skip,)), reason="ผู้รับผิดชอบลา")
    if is_done:
        engine.complete(engine.tasks(instance_id=run)[0].id)

    for _ in range(16):  # The next working morning comes within four days.
        product.clock.advance(hours=6)
        courier.deliver(Channel.EMAIL)

    emails = [(parcel.person, message.kind) for parcel in sent for message in parcel.messages]
    assert emails == [(author, MessageKind.PROPOSAL_DECIDED) if is_done else (other, MessageKind.PROPOSAL_WAITS)]
