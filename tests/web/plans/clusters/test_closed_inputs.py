"""Pages stay consistent when a cut-off is rescheduled, or a province joins, after the cluster has closed its inputs."""

from __future__ import annotations

import datetime as dt

from lxml import html

from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle, proposed_dates
from saanphaen.workflows.plans.process.undo_reschedule import undo_rescheduling
from saanphaen.workflows.plans.queries.cycle import calendar_of
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.schedule.rescheduling import preview
from tests.acceptance.story import MEETING, UNITS
from tests.support.pages.form_users import text_at_xpath
from tests.support.plans.cluster_inputs import INPUT, OFFICE, bodies, read
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import NESDC

__all__ = ["bodies"]


LAMPANG = "province_strategy@TH-52"
CHIANG_MAI = "province_strategy@TH-50"
BOTH = "ทันกำหนด แต่กลุ่มจังหวัดปิดรับไปก่อนแล้ว"


def reissue(bodies: ReviewStory, step: str, day: dt.date, unit: str = "") -> int:
    bodies.clock.advance(seconds=60)
    with bodies.engine.unit_of_work(bodies.product.holder(NESDC).actor) as uow:
        return commands.reschedule_due_date(
            uow, bodies.cycle, step=step, due=day, reason="ล่าช้า", order_ref="ว 15", unit=unit
        ).id


def join(bodies: ReviewStory, unit: str) -> None:
    bodies.clock.advance(seconds=60)
    with bodies.engine.unit_of_work(bodies.product.holder(NESDC).actor) as uow:
        dates = proposed_dates(uow.session, get_cycle(uow.session, bodies.cycle), uow.now)
        join_cycle(uow, bodies.cycle, [one for one in UNITS if one.unit == unit], dates)
    bodies.engine.run_due()


def test_all_pages_agree_on_what_comes_after_the_closing(bodies: ReviewStory) -> None:
    plans = f"/plans/{bodies.open_cycle('NU1', 'TH-52')}"
    bodies.do("decide_review", MEETING, "revise", unit="NU1")
    bodies.pass_days(35)
    bodies.engine.run_due()
    bodies.clock.advance(seconds=60)
    typed = {"v:step": "cluster_inputs", "v:unit": "*", "v:reason": "ล่าช้า", "v:order_ref": "ว 15"}
    typed |= {"v:due:day": "20", "v:due:month": "4", "v:due:year": "2569"}

    shown = bodies.browser(NESDC).post(f"/cycles/{bodies.cycle}/calendar/reissue", typed)

    told = text_at_xpath(html.fromstring(shown.text), '//section[@class="preview"]')
    assert "กำหนดใหม่จะไม่เปิดรับอีก: แผนพัฒนากลุ่มจังหวัดภาคเหนือตอนบน 1" in told
    assert "ยกร่างแผนกลุ่มจังหวัด (16 เม.ย. 69)" in told
    assert "ประชุมรับฟังความคิดเห็น" not in told

    join(bodies, "TH-50")
    reissue(bodies, "cluster_inputs", dt.date(2026, 4, 20))
    assert "กลุ่มจังหวัดปิดรับแล้ว ส่งเป็นข้อมูลเพิ่มเติมได้" in read(bodies, LAMPANG, f"{plans}/TH-52?tab=dates", "//table")
    bodies.do("cluster_input", INPUT, unit="TH-52")

    assert BOTH in read(bodies, LAMPANG, f"{plans}/TH-52?tab=dates", "//table")
    addendum = read(bodies, OFFICE, f"/tasks/{bodies.task('settle_addendum', 'NU1').id}")
    assert (BOTH in addendum, "หลังวันปิดรับ" in addendum) == (True, False)
    assert "จังหวัดที่ยังไม่ส่ง: เชียงใหม่" in read(bodies, OFFICE, f"/tasks/{bodies.task('consolidate', 'NU1').id}")
    history = read(bodies, OFFICE, f"{plans}/NU1?tab=history", '//main//ol[contains(@class, "timeline")]')
    assert "ปิดรับข้อมูล โดยยังไม่ได้รับข้อมูลของจังหวัดลำปาง" in history
    assert (f"ได้รับข้อมูลของจังหวัดลำปาง · {BOTH}" in history, "เชียงใหม่" in history) == (True, False)
    for tab in ("history", "dates"):
        assert "ว 15" in read(bodies, LAMPANG, f"{plans}/TH-52?tab={tab}")
        assert "ว 15" not in read(bodies, CHIANG_MAI, f"{plans}/TH-50?tab={tab}")

    reissue(bodies, "draft", dt.date(2026, 6, 1), "TH-50")
    moved = read(
        bodies, CHIANG_MAI, f"{plans}/TH-50?tab=history", '//ol[contains(@class, "timeline")]/li[contains(., "ว 15")]'
    )
    assert "(สมมติ)" in moved, "the person is named, who has done nothing else in this plan"

    bodies.pass_days(20)  # after the date of all, before its own
    bodies.do("cluster_input", INPUT, unit="TH-50")
    assert f"ได้รับข้อมูลของจังหวัดเชียงใหม่ · {BOTH}" in read(bodies, OFFICE, f"{plans}/NU1?tab=history")


def test_a_unit_lists_the_re_issues_that_moved_its_date_and_no_others(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-52")
    bodies.pass_days(3)

    def moved(unit: str, step: str) -> list[int]:
        with bodies.engine.reading() as reading:
            dates = calendar_of(reading.session, get_cycle(reading.session, bodies.cycle).id, unit)
        due = next(one for one in dates if one.step == step)
        return [
            as_day(due.original_due).day,
            *(as_day(one.new_due).day for one in due.reschedulings),
            as_day(due.due).day,
        ]

    def withdraw(number: int) -> None:
        with bodies.engine.unit_of_work(bodies.product.holder(NESDC).actor) as uow:
            undo_rescheduling(uow, bodies.cycle, number, reason="พิมพ์ผิด")

    reissue(bodies, "committee", dt.date(2026, 6, 8))
    join(bodies, "TH-50")
    reissue(bodies, "committee", dt.date(2026, 6, 9))
    assert moved("TH-50", "committee") == [8, 9, 9]
    row = read(bodies, CHIANG_MAI, f"/plans/{bodies.cycle}/TH-50?tab=dates", '//tr[th="มติ ก.บ.จ."]/td[1]')
    assert row == "8 มิ.ย. 69"

    withdraw(reissue(bodies, "committee", dt.date(2026, 6, 10), "TH-52"))
    reissue(bodies, "committee", dt.date(2026, 6, 11))
    reissue(bodies, "committee", dt.date(2026, 6, 12), "TH-52")
    reissue(bodies, "committee", dt.date(2026, 6, 15))
    assert moved("TH-52", "committee")[1:] == [8, 9, 10, 9, 11, 12, 12]

    own = moved("TH-50", "submission")[0]
    withdraw(reissue(bodies, "submission", dt.date(2026, 6, 22), "TH-50"))
    reissue(bodies, "submission", dt.date(2026, 6, 23))
    assert moved("TH-50", "submission") == [own, 22, own, own]


def test_the_preview_names_a_closed_collection_of_data_and_earlier_steps_that_come_later(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-50", "TH-52")
    for unit in ("TH-50", "TH-52"):
        bodies.do("decide_review", MEETING, "revise", unit=unit)
        bodies.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=unit)
    bodies.do("close_collection", {}, unit="TH-52")

    with bodies.engine.reading() as reading:
        cycle, day = get_cycle(reading.session, bodies.cycle), dt.date(2026, 3, 5)
        seen = [
            preview(reading.session, cycle, step="data_returns", due=day, now=reading.now, unit=unit)
            for unit in ("", "TH-50")
        ]

    assert [[title.split()[0] for title in one.closed_plan_titles] for one in seen] == [["แผนพัฒนาจังหวัดลำปาง"], []]
    assert [name for name, _due in seen[0].conflicting_earlier_steps] == [
        "พิจารณาว่าทบทวนแผนหรือไม่",
        "วางแผนงานและมอบหมาย",
    ]
