"""A plan with a skipped review never reads as approved, before or after its announcement."""

from __future__ import annotations

from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import Actor, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.participation.documents.opinion_answers import EFFECT_STATUS_LABELS, adapt_edition_label
from saanphaen.workflows.participation.opinions.answers.report import AnswerRow
from saanphaen.workflows.plans.models import Decision
from saanphaen.workflows.plans.review.national_review import list_intake_statuses
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.processes.repairs import WHY
from tests.support.processes.skipped_steps import BOTH, FIRST, SECOND, skip, to_invitation, token_at
from tests.support.product import Product

NATIONAL = ("screen", "regional_review", "policy_resolution", "cabinet_resolution")
SKIPPED = "ข้ามขั้นตอนการพิจารณา"
PUBLIC = f"/p/TH-52/{CYCLE}"


def to_circular(product, skipped):
    def step(key, element, values, outcome=None):
        if element in skipped:
            skip(product, key, element)
        else:
            product.act(key, element, values, outcome)

    product.act(LAMPANG, "cluster_input", {"projects": "ถนน", "summary": "ประโยชน์ร่วม"})
    to_invitation(product)
    product.act(LAMPANG, "sign_invitation", {"document_number": "ว 5", "document_date": product.day()}, "sign")
    product.clock.advance(days=11)
    meeting = {"meeting_no": "2/2569", "meeting_date": product.day()}
    step(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "ไม่มีข้อแก้ไข"})
    step(LAMPANG, "committee_resolution", meeting, "approve")
    step(
        LAMPANG,
        "sign_submission",
        {"document_number": "ลป 6", "document_date": product.day(), "comment": "ส่งตามภายหลัง"},
        "sign",
    )
    step(CYCLE, "screen", {}, "approve")
    with product.engine.reading() as read:
        intake = {
            row["plan_key"]: row["status"] for row in list_intake_statuses(read.session, get_cycle(read.session, CYCLE))
        }
    assert intake[LAMPANG] == (SKIPPED if "screen" in skipped else "ผ่านการกลั่นกรอง")
    product.act(CYCLE, "close_intake", {"comment": "ปิดรับ"})
    for element in NATIONAL[1:]:
        step(CYCLE, element, {**meeting, "outcomes": [{"plan_key": LAMPANG, "decision": "agree"}]})


@pytest.mark.parametrize(
    ("skipped", "stage", "station"),
    [
        (NATIONAL, "review", 5),
        (("regional_review",), "review", 5),
        (("committee_resolution",), "committee", 4),
        (("sign_submission",), "submission", 4),
        (("hold_meeting",), "consultation", 3),
    ],
)
def test_the_status_says_that_a_review_was_skipped(drafting, skipped, stage, station):
    to_circular(drafting, skipped)
    planner, auditor = drafting.browser("demo-th52-planner"), drafting.browser(AUDITOR)

    def check(status):
        for path in (f"/plans/{LAMPANG}", "/plans", f"/cycles/{CYCLE}", f"/audit/plans/{LAMPANG}"):
            assert status in words(auditor.get(path, follow_redirects=True).text), path

    check(f"{SKIPPED} รอหนังสือแจ้ง")
    drafting.act(CYCLE, "circulate", {"document_number": "ว 1", "document_date": drafting.day()})
    check(f"{SKIPPED} รอประกาศใช้")
    assert f"/plans/{LAMPANG}" not in auditor.get("/plans?state=approved", follow_redirects=True).text
    assert "ได้รับความเห็นชอบ" not in words(planner.get(PUBLIC).text)
    drafting.act(LAMPANG, "announce", {"announced_on": drafting.day()})
    check(f"ประกาศใช้โดย{SKIPPED}")
    for path, done, own in (
        ("/plans", "announced", "skipped_published"),
        (f"/cycles/{CYCLE}", "done", "review_skipped"),
    ):
        assert f"/plans/{LAMPANG}" not in auditor.get(f"{path}?state={done}").text
        filtered = html.fromstring(auditor.get(f"{path}?state={own}").text)
        assert filtered.xpath(f'//a[@href="/plans/{LAMPANG}"]')
        assert SKIPPED in filtered.xpath(
            'string(//select[@name="state"]/option[@selected] | //p[contains(@class, "board-counts")]/a[@aria-current])'
        )
        assert not filtered.find_class("chip-done")

    page, public = (html.fromstring(planner.get(path).text) for path in (f"/plans/{LAMPANG}", PUBLIC))
    assert "is-left_out" in page.get_element_by_id(f"stage-{stage}").classes
    assert not page.xpath('//header//*[contains(@class, "chip-done")] | //p[@class="answer is-done"]')
    stations = public.xpath('//ol[contains(@class, "stages")]/li')
    assert [number for number, one in enumerate(stations, 1) if "is-done" not in one.classes] == [station]
    assert "โดยข้ามขั้นตอน" in public.xpath("string(//h1)")
    assert SKIPPED in planner.get(f"{PUBLIC}/projects").text
    governor = drafting.browser(drafting.holder("governor@TH-52").actor.id)
    assert SKIPPED in governor.get("/notifications").text


def test_skipping_the_announcement_too_does_not_read_as_in_force(drafting):
    to_circular(drafting, NATIONAL)
    drafting.act(CYCLE, "circulate", {"document_number": "ว 1", "document_date": drafting.day()})
    skip(drafting, LAMPANG, "announce")

    page = html.fromstring(drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}").text)
    assert SKIPPED in page.find_class("answer")[0].text_content()
    assert "มีผลใช้แล้ว" not in page.text_content()


def warning_of(product, key):
    page = html.fromstring(product.browser(AUDITOR).get(f"/plans/{key}").text)
    return page.xpath("normalize-space(//*[@data-skipped-steps])")


def test_only_the_plans_on_a_skipped_agenda_warn_of_it(drafting):
    to_circular(drafting, ("regional_review",))

    assert [BOTH in warning_of(drafting, key) for key in (LAMPANG, f"{CYCLE}/NU1")] == [True, False]


def test_the_warning_about_a_skipped_screening_ends_once_the_plan_is_screened(drafting):
    to_circular(drafting, ("screen",))
    assert BOTH in warning_of(drafting, LAMPANG)

    drafting.clock.advance(days=1)
    with drafting.engine.unit_of_work() as uow:  # as after a return and a second submission
        skipped = uow.session.execute(select(Decision.__table__).filter_by(outcome="skipped")).mappings().one()
        uow.session.add(Decision(**{**skipped, "id": None, "task_id": None, "outcome": "approve", "at": uow.now}))

    assert warning_of(drafting, LAMPANG) == ""


@pytest.mark.parametrize("is_repeated", [False, True])
def test_a_plan_warns_of_its_cycles_skipped_step_until_that_is_done(sqlite_url, tmp_path, monkeypatch, is_repeated):
    act = Product.act

    def skip_the_criteria(product, key, element, *answers):
        if element == "criteria_resolution":
            skip(product, key, element)
            if not is_repeated:
                return
            product.clock.advance(minutes=1)
            run = product.task(key, "cabinet_criteria").instance_id
            repeat = RepairStep(RepairAct.REPEAT, (token_at(product, run, "cabinet_criteria"),), element)
            with product.engine.unit_of_work(Actor(SECOND, "system_admin@TH")) as uow:
                plan = RepairPlan(run, (repeat,), times={element: TimeChoice.RESTART})
                uow.repairs.approve(plan, reason=WHY, asked_by=FIRST)
        act(product, key, element, *answers)

    monkeypatch.setattr(Product, "act", skip_the_criteria)
    with closing(Product(sqlite_url, tmp_path)) as product:
        product.open_cycle(["TH-52"])

        assert (BOTH in warning_of(product, LAMPANG)) is not is_repeated
        assert BOTH in words(product.browser(AUDITOR).get(f"/plans/{LAMPANG}?tab=history").text)


def test_a_plan_that_every_body_reviewed_reads_as_approved(drafting):
    to_circular(drafting, ())
    drafting.act(CYCLE, "circulate", {"document_number": "ว 1", "document_date": drafting.day()})
    planner = drafting.browser("demo-th52-planner")

    assert SKIPPED not in planner.get(f"/plans/{LAMPANG}?tab=documents").text
    assert f"/plans/{LAMPANG}" in planner.get("/plans?state=approved", follow_redirects=True).text
    assert "ได้รับความเห็นชอบ" in words(planner.get(PUBLIC).text)


def test_the_report_of_opinions_does_not_call_such_a_plan_approved():
    row = AnswerRow(1, 1, "accepted", "", "", "", "", (), has_skipped_review=True)

    assert [text for text in EFFECT_STATUS_LABELS.values() if "อนุมัติ" in adapt_edition_label(row, text)] == []
