"""Live blocks follow released data until sealing, on every database."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest

from saanphaen.workflows.core.charts import from_json, standalone_svg
from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.core.richtext.walk import full_text
from saanphaen.workflows.data.releases.commands import withdraw
from saanphaen.workflows.plans.commands import begin_edition
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.blocking_rules import FindingsBlock
from saanphaen.workflows.plans.content.checks.live_findings import live_findings
from saanphaen.workflows.plans.content.history.point_in_time import content_file_at
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.live.drafting import add_task_answers, draft_data_chapter
from saanphaen.workflows.plans.content.live.plan_blocks import PLAN_QUERIES
from saanphaen.workflows.plans.content.live.series import DATA_QUERIES
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.new_plan import copying
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Party, Place, Stage
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.acceptance.story import MEETING
from tests.support.data.catalogue import NAME, SOURCE
from tests.support.plans.approval_steps import announce, approve, screen
from tests.support.plans.editions import LAMPANG, Plan, doing
from tests.support.plans.live_blocks import live, recorded, rows_of


class LivePlan(Plan):
    def data(self, values, **fields):
        self.story.engine.clock.advance(minutes=1)
        return recorded(self.story.engine, values, **fields)

    def write(self, *blocks, name="บท"):
        return self.do(commands.add, Section(name=name, blocks=blocks)).item

    def file(self, number=None):
        """Return an edition's bytes, which must match the hash that task pages carry."""
        written = self.do(queries.edition_content, number).file
        named = self.do(lambda uow, key: queries.content_file(uow, key, number)[1].sha256)
        assert named == hashlib.sha256(written).hexdigest()
        return written

    def blocks(self, number=None):
        self.file(number)
        return blocks_of(self.do(queries.edition_content, number).content)

    def findings(self):
        return self.do(lambda uow, key: live_findings(uow.session, queries.working_copy(uow, key)))


def blocks_of(content):
    return [block for one in content.every(Section) for block in one.body.blocks]


@pytest.fixture
def plan(story):
    return LivePlan(story)


def test_a_draft_follows_releases_and_a_sealed_edition_does_not(plan):
    plan.write(live(measure=plan.data({"2023": 1000})))
    first, moment = plan.file(), plan.story.engine.clock.now()
    plan.data({"2024": 1200})
    (block,), seen = plan.blocks(), plan.file()
    assert (block.caption, block.source) == (f"{NAME} จังหวัดลำปาง พ.ศ. 2566–2567", SOURCE)
    assert rows_of(block) == [["จังหวัดลำปาง", "1,000", "1,200"]]
    assert plan.do(lambda uow, key: content_file_at(uow.session, get_document(uow.session, key), moment)) == first
    plan.submit()
    plan.data({"2024": 1300})
    plan.do(begin_edition)
    assert (plan.file(1), rows_of(plan.blocks(2)[0])[0][-1]) == (seen, "1,300")


def test_yearly_totals_and_growth_use_only_complete_years(plan):
    months = {f"{year}-{month:02}": number for year, number in ((2022, 100), (2023, 110)) for month in range(1, 13)}
    measure = plan.data(months | {"2024-01": 500})
    for code in ("year.sum.value.0", "year.sum.growth.0", "unknown"):
        plan.write(live(measure=measure, calculation=code), name=code)
    totals, growth, _unknown = plan.blocks()
    assert rows_of(totals) == [["จังหวัดลำปาง", "1,200", "1,320"]]
    assert rows_of(growth) == [["จังหวัดลำปาง", "10"]]
    assert [finding.code for finding in plan.findings()] == ["live_broken"]


def test_unreleased_numbers_block_the_edition_and_never_enter_it(plan):
    measure = plan.data({"2023": 4321}, released=False)
    plan.write(live(measure=measure))
    unreleased = plan.file()
    assert [one in unreleased.decode() for one in ("4,321", NAME)] == [False, False]
    assert [one.code for one in plan.findings()] == ["live_unreleased"]
    with pytest.raises(FindingsBlock):
        plan.submit()
    plan.data({"2023": 4321})
    assert (plan.findings(), b"4,321" in plan.file()) == ([], True)
    plan.do(lambda uow, _key: withdraw(uow, measure))
    assert plan.file() == unreleased


def test_data_withdrawn_after_sealing_is_hidden_from_the_public(plan):
    def public():
        content = plan.do(lambda uow, key: find_public_content(uow.session, get_document(uow.session, key), 1))
        return repr(blocks_of(content))

    measure = plan.data({"2023": 4321})
    plan.write(live(measure=measure), live(view="line", measure=measure))
    plan.submit()
    sealed = plan.file(1)
    assert all(one in public() for one in ("4,321", "4321", NAME))
    plan.do(lambda uow, _key: withdraw(uow, measure))
    plan.data({"2023": 5000})
    assert not any(one in public() for one in ("4,321", "4321", NAME))
    assert plan.file(1) == sealed


def test_a_repeated_row_of_an_import_does_not_name_a_table(plan):
    plan.data({"2023": 100}, dimensions={"ประเภท": "โรงแรม", "แถวซ้ำ": "(แถวซ้ำ 2)"})
    measure = plan.data({"2023": 200}, dimensions={"ประเภท": "โรงแรม"})
    plan.write(live("groups", measure=measure), live(measure=measure))
    assert [one.caption for one in plan.blocks()] == [
        f"{NAME} จังหวัดลำปาง จำแนกตามประเภท พ.ศ. 2566",
        f"{NAME} โรงแรม จังหวัดลำปาง พ.ศ. 2566",
    ]


def test_sealing_older_numbers_needs_a_reason_after_each_change(plan):
    plan.write(live(measure=plan.data({"2023": 4321})))
    for number in (5000, 6000):
        plan.data({"2023": number}, released=False)
        with pytest.raises(FindingsBlock):
            plan.submit()
        plan.do(finding_responses.answer_finding, plan.findings()[0].key, reason="รอตรวจสอบ")
    plan.submit()
    assert rows_of(plan.blocks(1)[0])[0][-1] == "4,321"


def test_results_cannot_be_forged_or_taken_from_another_province(plan):
    own, other = plan.data({"2023": 4321}), plan.data({"2023": 8765}, catalogue="TH-83")
    forged = replace(live(measure=own), table=build_table([["forged"]]), chart="forged", source="forged")
    plan.write(forged, live(view="line", measure=other), live("unknown"), live("groups", measure="9" * 30))
    assert [one in plan.file() for one in (b"4,321", b"forged", b'"8765')] == [True, False, False]
    assert [(one.code, one.text) for one in plan.findings()] == [("live_broken", "")]


def test_every_view_draws_and_keeps_small_counts_hidden(plan):
    for area, number in {"TH-52": 902, "5201": 2, "5202": 300, "5203": 600, "TH-50": 950}.items():
        measure = plan.data({"2023": number}, area=area, released=area == "TH-50")
    plan.write(*(live(query, view, measure=measure) for query, views in DATA_QUERIES.items() for view in views))
    blocks = {one.id: one for one in plan.blocks()}
    assert plan.findings() == []
    assert all("<svg" in standalone_svg(from_json(one.chart)) for one in blocks.values() if one.live.view != "table")
    assert [row[1] for row in rows_of(blocks["districts-table"])] == ["ปกปิด", "ปกปิด", "600"]
    assert [one.value for one in from_json(blocks["districts-map"].chart).areas] == [None, None, 600]
    assert [one.value for one in from_json(blocks["nearby-bars"].chart).bars if one.highlighted] == [902]


def test_money_follows_the_projects_and_counts_each_amount_once(plan):
    plan.write(*(live(query, view) for query, views in PLAN_QUERIES.items() for view in views))
    issues = [plan.do(commands.add, Issue(name=name)).item.uid for name in ("น้ำ", "ป่า")]
    for count, satang in ((1, 100_000_050), (2, 200_000_000)):
        project = Project(
            name=f"ฝาย {count}",
            links=tuple(Link(kind=Kind.ISSUE, uid=uid) for uid in issues[:count]),
            places=(Place(area="520101"), Place(area="5202"))[:count],
            parties=(Party(name="ก"), Party(name="ข"))[:count],
        )
        money = (Money(year=2027, satang=satang), Money(year=2027, satang=7, stage=Stage.SPENT))
        plan.do(commands.add, Activity(money=money), parent=plan.do(commands.add, project).item.uid)
    blocks = {one.id: one for one in plan.blocks()}
    assert {rows_of(one)[-1][-1] for one in blocks.values() if one.table} == {"3,000,000.50"}
    assert [row[:2] for row in rows_of(blocks["money_by_issue-table"])[:2]] == [["1. น้ำ", "1"], ["1. น้ำ + 2. ป่า", "1"]]
    assert [one.code for one in from_json(blocks["money_by_district-map"].chart).areas if one.value] == ["5201"]
    assert "ไม่รวม 2,000,000 บาท" in blocks["money_by_district-map"].source
    plan.write(live("projects", issue=issues[1]))
    assert [row[1] for row in rows_of(plan.blocks()[-1])] == ["ฝาย 2", "รวมทั้งสิ้น"]
    plan.do(commands.remove, issues[1], revision=1)
    assert [one.code for one in plan.findings()] == ["live_broken"]


def test_the_next_plan_takes_the_queries_over(story):
    story.open_cycle(LAMPANG)
    do, measure = doing(story), recorded(story.engine, {"2023": 1000})
    blocks = (live(measure=measure), replace(live(view="line", measure=measure, period="2023"), caption="ชื่อเดิม"))
    do(commands.add, Section(name="บท", blocks=blocks))
    screen(story, LAMPANG)
    approve(story)
    announce(story, LAMPANG)
    recorded(story.engine, {"2024": 1200})
    story.open_cycle(LAMPANG, year=2571)
    do(copying.carry_over)
    assert blocks_of(do(queries.working_copy)) == list(blocks)
    latest, fixed = blocks_of(do(queries.edition_content).content)
    assert rows_of(latest)[0][-1] == "1,200"
    assert [one.value for one in from_json(fixed.chart).lines[0].points] == [1000]


def test_drafting_appends_once_and_can_be_undone(plan):
    text = Block(id="p", runs=(Run(text="ข้อความเดิม"),))
    plan.write(text, name="1.1 สภาพทั่วไปของจังหวัดลำปาง")
    for area in ("TH-52", "TH-50", "5201", "5202"):
        plan.data({"2021": 100, "2022": 110, "2023": 120}, area=area)
    before, logged = plan.file(), plan.last(ContentChange.id)
    assert [len(plan.do(draft_data_chapter).chapters) for _ in range(2)] == [2, 0]
    first, *added = plan.blocks()
    assert (first, [one.live.view for one in added]) == (text, ["line", "map", "bars"])
    plan.do(undo, logged + 1, plan.last(ContentChange.id))
    assert plan.file() == before


def test_the_analysis_and_survey_go_into_their_chapters_once(story):
    story.open_cycle(LAMPANG)
    do = doing(story)
    story.do("decide_review", MEETING, "revise", unit=LAMPANG)
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=LAMPANG)
    if "close_collection" in story.open(LAMPANG):
        story.do("close_collection", unit=LAMPANG, comment="ปิดรับ")
    story.do("analysis", {"summary": "สรุป", "strengths": "1. ดินขาว\n2. รถม้า", "threats": "ฝุ่น"}, unit=LAMPANG)
    assert list(do(add_task_answers).values()) == ["บทวิเคราะห์"]
    story.do("survey", {"respondents": 1200, "summary": "- น้ำ"}, unit=LAMPANG)
    assert [len(do(add_task_answers)) for _ in range(2)] == [1, 0]
    summary, swot, _heading, count, point = blocks_of(do(queries.working_copy))
    assert [[cell.strip() for cell in row] for row in rows_of(swot)] == [
        ["จุดแข็ง (Strengths)\nดินขาว\nรถม้า", "จุดอ่อน (Weaknesses)"],
        ["โอกาส (Opportunities)", "อุปสรรค (Threats)\nฝุ่น"],
    ]
    assert (full_text(summary), "1,200 คน" in full_text(count), point.kind) == ("สรุป", True, "bullet")


def test_every_view_accounts_for_money_without_a_year_or_outside_the_plan(plan):
    plan.write(*(live(query, view) for query, views in PLAN_QUERIES.items() for view in views))
    plan.do(commands.add, Project(name="ฝาย", stated_total=700_000, places=(Place(area="5201"),)))
    road = plan.do(commands.add, Project(name="ถนน", stated_total=250_000)).item.uid
    plan.do(commands.add, Activity(money=(Money(year=2040, satang=200_000),)), parent=road)
    for block in plan.blocks():
        assert all(one in block.source for one in ("ไม่ระบุปี 7,000", "นอกช่วงปีของแผน 2,000", "ไม่รวม 500 บาท"))
        if block.table:
            assert rows_of(block)[-1][-1] == "9,000"
        elif block.live.view == "bars":
            assert sum(one.value for one in from_json(block.chart).bars) == 9000
        else:
            assert sum(one.value for one in from_json(block.chart).areas) == 7000
            assert "ไม่รวม 2,000 บาท" in block.source


@pytest.mark.both_databases
def test_drafting_leaves_out_other_areas_and_single_numbers(plan):
    plan.data({"2022": 100, "2023": 110}, name="ทั้งประเทศ", area="TH")
    plan.data({"2023": 100}, name="ค่าเดียว")
    plan.data({"2022": 100, "2023": 110}, name="ตำบล", area="520101")
    for area in ("TH-52", "TH-50"):
        plan.data({"2023": 120}, area=area)
    plan.do(draft_data_chapter)
    assert [(one.caption.split()[0], one.live.query) for one in plan.blocks()] == [("ตำบล", "trend"), (NAME, "nearby")]
