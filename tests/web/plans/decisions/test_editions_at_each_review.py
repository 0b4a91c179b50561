"""An edition cannot be replaced during any review step, and each decision names the edition that was shown."""

from __future__ import annotations

import datetime as dt
import io
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.engine import DecidedByOthers, ObstacleCode, RepairAct, RepairPlan, RepairStep, Task
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions.lifecycle import files_of, get_document, get_edition, planner_group_of
from saanphaen.workflows.plans.errors import EditionFrozen
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions
from saanphaen.workflows.plans.models import Decision
from tests.acceptance.story import MEETING
from tests.support.pages.page_text import words_at
from tests.support.plans import reviewing_bodies
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.reviewing_bodies import SAME_MEETING, ReviewStory, fields_of
from tests.support.plans.signing_files import SIGN, before_the_button, decided, refusal
from tests.support.product import Product

BOOK = "แผน.pdf"
APPROVE = reviewing_bodies.MEETING | {"v:outcome": "approve"}


class Way:
    """One plan whose draft is to be sent, and the acts of those who write it."""

    def __init__(self, story: ReviewStory, unit: str) -> None:
        self.story, self.unit, self.engine = story, unit, story.engine
        story.open_cycle(unit)
        self.key, self._uploads = story.key(unit), 0
        self.admin = story.product.holder("system_admin@TH").actor
        self.writer = story.browser(planner_group_of(story.document(unit)))
        if unit == "NU1":
            story.do("decide_review", MEETING, "revise", unit=unit)
            if "close_gathering" in story.open(unit):
                story.do("close_gathering", unit=unit)
            story.do("consolidate", {"note": "รวมแล้ว"}, unit=unit)
        else:
            story.to_draft(unit)

    def task(self, element: str) -> Task:
        return self.story.task(element, plan=self.unit) if element == "screen" else self.story.task(element, self.unit)

    def add(self, name: str = BOOK, role: str = "plan", **more: str) -> str:
        """Upload other bytes than ever before; returns the part of the page that answers."""
        self._uploads += 1
        self.story.clock.advance(minutes=1)
        sent = {"role": role, "file": (io.BytesIO(A_PDF + b"%" * self._uploads), name), **more}
        answer = self.writer.post(f"/plans/{self.key}/files", sent, headers={"HX-Request": "true"})
        assert answer.status_code == 200
        self.story.clock.advance(minutes=1)
        return answer.text

    def stands(self, number: int) -> tuple[str, list[tuple[int, str]]]:
        """Return the hash of an edition, and its files in their order."""
        with self.engine.reading() as read:
            edition = get_edition(read.session, get_document(read.session, self.key), number)
            assert edition.sealed_at is not None
            return edition.hash, [(file.id, file.sha256) for file in files_of(read.session, edition)]

    def exchange(self, task: Task, number: int) -> None:
        """Try it by page, command, repair and migration; all that comes of it is a newer draft."""
        before = self.stands(number)
        book = before[1][0][0]
        self.writer.post(f"/plans/{self.key}/files/{book}/remove")
        instead = "" if task.element_id == "screen" else str(book)  # the signer's station has replaced it already
        assert f"ในฉบับที่ {number + 1} แล้ว" in self.add(replaces=instead)
        with pytest.raises(EditionFrozen), self.engine.unit_of_work(self.admin) as uow:
            commands.detach_file(uow, book)
        other = {"arrival" if task.element_id == "screen" else "edition": number + 1}
        with pytest.raises(DecidedByOthers):
            self.engine.set_variables(task.instance_id, other, actor=self.admin)
        repair = RepairPlan(task.instance_id, (RepairStep(RepairAct.SET, variables=other),))
        assert ObstacleCode.DECIDED_ON in {one.code for one in self.engine.preview_repair(repair).obstacles}
        self._migrate(task)
        assert self.stands(number) == before

    def _migrate(self, task: Task) -> None:
        with self.engine.reading() as read:
            old = read.deployments.latest(task.process_id)
            files = read.deployments.files(old.id)
        self.engine.deploy({**files, old.file: files[old.file] + b"<!-- -->"})
        plan = self.engine.plan_migration(task.process_id, old.version, old.version + 1)
        assert self.engine.migrate(plan, task.instance_id, actor=self.admin).moves

    def station(self, element: str, number: int, typed: Mapping[str, str]) -> None:
        """Let somebody decide on a page that was open while its files were to be exchanged, and minutes came."""
        story, task, is_own = self.story, self.task(element), element != "screen"
        story.post(task, "/claim", {})
        sent, newer = fields_of(story.page(task)) | dict(typed), f"มีร่างที่ใหม่กว่าคือฉบับที่ {number + 1}"
        self.exchange(task, number)

        if is_own:
            told = story.post(task, "/complete", sent)
            assert (told.status_code, newer in refusal(told)) == (409, True)
            sent["shown"] = fields_of(told)["shown"]
        self.add(f"{element}-{number}.pdf", "attachment", keep="plan")
        refused = story.post(task, "/complete", sent)

        assert refused.status_code == 409
        came = story.clock.now() - dt.timedelta(minutes=1)
        assert re.search(f"“{element}-{number}.pdf” เพิ่มเข้ามา.* 2 มี.ค. 69 09:{came:%M}", refusal(refused))
        assert (newer in before_the_button(refused)) == is_own, "only its own unit knows of a working copy"
        again = fields_of(refused)
        assert [name for name in typed if name != "v:outcome" and again[name].strip() != typed[name]] == []
        assert [(one.edition, one.hash) for one in parse_shown_editions(again["shown"])] == [
            (number, self.stands(number)[0])
        ]
        assert story.submit(task, again | {"v:outcome": typed["v:outcome"]}).status_code == 303


@pytest.fixture
def way(sqlite_url: str, tmp_path: Path, unit: str) -> Iterator[Way]:
    product = Product(sqlite_url, tmp_path / "files")
    yield Way(ReviewStory(product, tmp_path / "files"), unit)
    product.close()


# The cluster is enough here, because a browser test takes a province through the same steps.
@pytest.mark.parametrize("unit", ["NU1"])
def test_nothing_is_exchanged_at_any_station_and_each_decision_names_what_was_seen(way: Way, unit: str) -> None:
    story = way.story
    way.add()
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=unit)
    meeting = {"meeting_date": story.product.day(7), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    story.do("plan_meeting", meeting, unit=unit)
    way.station("sign_invitation", 1, SIGN)
    story.do("hold_meeting", {"held_on": story.product.day(), "opinions": [], "summary": "สรุป"}, unit=unit)
    story.do("amend_draft", {"edition": 2}, unit=unit)
    way.station("committee_resolution", 2, APPROVE)
    story.do("sign_submission", {}, "return", unit=unit, comment="ใช้ฉบับใหม่")

    _goes_again(way, "amend", 2, "ใช้ฉบับใหม่")
    story.do("committee_resolution", MEETING, "approve", unit=unit)
    unexplained = story.send(way.task("sign_submission"), SIGN | {"v:comment": ""})
    lacks = "ยังขาด: แบบ กจ.1 และแบบ กจ.1-1 "
    assert lacks in refusal(unexplained)
    assert lacks in before_the_button(unexplained)
    way.station("sign_submission", 3, SIGN)
    way.station("screen", 3, {"v:outcome": "return", "v:comment": "แก้ตัวชี้วัด"})
    _goes_again(way, "correct", 3, "แก้ตัวชี้วัด")
    way.station("sign_submission", 4, SIGN)

    with way.engine.reading() as read:
        taken = read.session.execute(select(Decision.edition_number, Decision.edition_hash).order_by(Decision.id))
        named = [tuple(row) for row in taken if row.edition_number]
    assert named == [(number, way.stands(number)[0]) for number in (2, 2, 3, 3, 3, 4)]
    history = words_at(way.writer.get(f"/plans/{way.key}?tab=history"), '//code[@class="hash"]').split()
    assert {way.stands(number)[0] for number in (1, 2, 3, 4)} <= set(history)


def _goes_again(way: Way, element: str, returned: int, why: str) -> None:
    """The reason stands above the draft until that is sent; the newest is proposed, the returned one needs a reason."""
    story, task, above = way.story, way.task(element), '//*[@data-concerns][following::select[@name="v:edition"]]'
    story.post(task, "/claim", {})
    page = story.page(task)
    sent = fields_of(page)
    assert why in words_at(page, above)
    assert sent["v:edition"] == str(returned + 1)
    refused = story.post(task, "/complete", sent | {"v:edition": str(returned)})
    assert f"ฉบับที่ {returned} ถูกส่งกลับแก้ไข" in refusal(refused)
    story.do(element, {"edition": returned + 1, "substance_changed": False}, unit=way.unit)
    assert why not in words_at(way.writer.get(f"/plans/{way.key}"), "//*[@data-concerns]")


@pytest.mark.parametrize("unit", ["TH-52"])
def test_a_province_also_needs_its_survey_report_or_a_reason_at_the_signature(way: Way, unit: str) -> None:
    way.add()
    way.story.do("draft", {"edition": 1, "substance_changed": False}, unit=unit)
    way.story.do("committee_resolution", MEETING, "approve", unit=unit)

    unexplained = way.story.send(way.task("sign_submission"), SIGN | {"v:comment": ""})

    for text in (refusal(unexplained), before_the_button(unexplained)):
        assert re.search("ยังขาด: แบบ จ.1 และแบบ จ.1-1, (รายงานการประชุม, )?รายงานผลการสำรวจ", text), text


@pytest.mark.parametrize("unit", ["TH-52", "NU1"])
def test_two_plan_books_are_pointed_out_at_the_upload_and_to_all_who_decide(way: Way, unit: str) -> None:
    story, both = way.story, f"เล่มแผนมากกว่าหนึ่งไฟล์: {BOOK}, แผนใหม่.pdf"
    assert "เล่มแผนมากกว่า" not in way.add()
    assert f"{both} ระบบจะส่งไปทุกไฟล์" in way.add("แผนใหม่.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=unit)
    assert both not in way.writer.get(f"/plans/{way.key}?tab=documents").text, "nothing can be taken out any more"

    for element, typed in (("committee_resolution", APPROVE), ("sign_submission", SIGN), ("screen", {})):
        task = way.task(element)
        assert f"{both} โปรดตรวจสอบ" in decided(story.page(task))
        assert not typed or story.send(task, typed).status_code == 303


@pytest.mark.parametrize("unit", ["TH-52", "NU1"])
def test_nobody_approves_a_working_copy_whose_draft_an_administrator_has_skipped(way: Way, unit: str) -> None:
    story, run = way.story, way.task("draft").instance_id
    way.add()
    tokens = tuple(one.id for one in way.engine.tokens(run) if one.element_id == "draft")
    skip = RepairStep(RepairAct.SKIP, tokens, variables={"substance_changed": False})
    with way.engine.unit_of_work(way.admin) as uow:
        uow.repairs.carry_out(RepairPlan(run, (skip,)), reason="ผู้ยกร่างลาป่วย")
    task = way.task("committee_resolution")

    assert "ยังไม่มีฉบับที่ส่งมาให้พิจารณา" in refusal(story.send(task, APPROVE))

    assert story.send(task, APPROVE | {"v:outcome": "return", "v:comment": "ยังไม่ได้ส่งร่าง"}).status_code == 303
    story.do("amend", {"edition": 1, "substance_changed": False}, unit=unit)
    again = way.task("committee_resolution")
    story.post(again, "/claim", {})
    asked = story.post(again, "/complete", fields_of(story.page(again)) | APPROVE)
    assert (asked.status_code, SAME_MEETING in asked.text) == (422, True), "that meeting has returned the plan"
    assert story.insist(again, asked, APPROVE).status_code == 303
