"""One cluster's year through the web forms, with late, returned, postponed, rejected and unchanged plans."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from typing_extensions import override

from saanphaen.workflows import install
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.review.decisions import DecisionTarget, add_remark
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.acceptance.story import A_PDF
from tests.support.pages.form_users import FormUsers, Page, text_at_xpath
from tests.support.product import NESDC, Product
from tests.support.speedups.sampling import IN_FULL

CYCLE, NEXT_CYCLE = "FY2569-REV", "FY2570-REV"
LATE, RETURNED, POSTPONED, REJECTED, UNCHANGED = "TH-50", "TH-51", "NU1", "TH-52", "TH-58"
NAMES = {LATE: "เชียงใหม่", RETURNED: "ลำพูน", POSTPONED: "ภาคเหนือตอนบน", REJECTED: "ลำปาง", UNCHANGED: "แม่ฮ่องสอน"}
ANSWERED, CARRIED, OPEN = "ระบุข้อมูลฐานของตัวชี้วัด", "ประเมินผลโครงการแหล่งน้ำ", "เชื่อมโยงกับแผนภาค"
OF_CABINET = "เร่งรัดการแก้ปัญหาฝุ่นละออง"
REMARKS, INPUTS = "//*[@data-remarks]", "//*[@data-inputs]"


class Practised(FormUsers):
    """Having taken a step from its page once, they take the next of its kind without reading that page twice."""

    def __init__(self, product: Product) -> None:
        super().__init__(product)
        self._known: set[tuple[str, str]] = set()

    @override
    def take(self, key: str, element: str, about: str = "") -> tuple[str, Page]:
        task = self.find(key, element, about)
        if task.assignee is None:
            if (task.process_id, element) in self._known and not IN_FULL:
                assert self._browser_for(task.candidate_groups[0]).post(f"/tasks/{task.id}/claim").status_code == 303
            self._known.add((task.process_id, element))
        return super().take(key, element, about)

    def sign_in_anew(self) -> None:
        self._browsers.clear()


@dataclass
class Year:
    """The story, and the pages as people had them before them."""

    clerks: Practised
    seen: dict[str, Page] = field(default_factory=dict)

    def unit(self, unit: str, element: str, outcome: str = "", **answers: object) -> None:
        self.seen[f"{unit} {element}"] = self.clerks.do(f"{CYCLE}/{unit}", element, outcome, **answers)

    def nation(self, element: str, unit: str = "", outcome: str = "", **answers: object) -> None:
        self.seen[f"{unit} {element}"] = self.clerks.do(CYCLE, element, outcome, about=unit, **answers)

    def meets(self, element: str, decided: dict[str, dict[str, str]]) -> None:
        rows = {NAMES[unit]: said for unit, said in decided.items()}
        self.nation(element, next(iter(decided)), **self.meeting, **rows)

    @property
    def meeting(self) -> dict[str, object]:
        return {"meeting_no": "1/2569", "meeting_date": self.clerks.product.day()}

    @property
    def letter(self) -> dict[str, object]:
        return {"document_number": "0017.2/1", "document_date": self.clerks.product.day()}

    def page(self, unit: str, tab: str = "documents", cycle: str = CYCLE) -> Page:
        return self.clerks.read(drafters(unit), f"/plans/{cycle}/{unit}?tab={tab}")

    def told(self, office: str) -> str:
        return text_at_xpath(self.clerks.read(office, "/notifications"))

    def upload(self, unit: str, element: str, name: str, **chosen: object) -> None:
        office, page = self.clerks.take(f"{CYCLE}/{unit}", element)
        after = self.clerks.send(office, page, "/files", {"file": (A_PDF + f"%{name}\n".encode(), name), **chosen})
        assert name in files(after)[0]


def drafters(unit: str) -> str:
    return f"{'cluster_office' if unit == POSTPONED else 'province_strategy'}@{unit}"


def files(page: Page) -> list[list[str]]:
    """Return the names of the files of each edition, the newest first."""
    editions = page.xpath("//section[starts-with(@id, 'edition-')]")
    return [sorted(link.text_content().strip() for link in one.xpath(".//a[@download]")) for one in editions]


@pytest.fixture(scope="module")
def year(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Year]:
    folder = tmp_path_factory.mktemp("five_plans")
    shutil.copyfile(sqlite_template, folder / "test.db")
    product = Product(f"sqlite:///{folder / 'test.db'}", folder / "files")
    yield play(Year(Practised(product)))
    product.close()


def play(year: Year) -> Year:
    _open_cycle(year, 2569)
    _remarks_of_last_year(year.clerks.product)
    _in_the_units(year)
    _the_first_bundle(year)
    _those_on_their_own_way(year)
    _open_cycle(year, 2570)
    return year


def _open_cycle(year: Year, fiscal_year: int) -> None:
    product = year.clerks.product
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, list(NAMES), uow.now)
        period = {"plan_from": 2566, "plan_to": 2570}
        new = NewCycle(fiscal_year=fiscal_year, kind=CycleKind.REVISION, units=units, announced=True, **period)
        code = commands.open_cycle(uow, new)
    year.clerks.do(code, "adopt_criteria", basis="หลักเกณฑ์ของ ก.น.บ.", **year.letter)


def _remarks_of_last_year(product: Product) -> None:
    with product.engine.unit_of_work() as uow:
        for unit, remark in ((RETURNED, ANSWERED), (RETURNED, CARRIED), (RETURNED, OPEN), (UNCHANGED, OPEN)):
            plan = get_document(uow.session, f"{CYCLE}/{unit}")
            about = DecisionTarget(
                cycle=uow.session.get_one(Cycle, plan.cycle_id), body=DecisionBody.CABINET, document=plan
            )
            add_remark(uow.session, about, remark, decision=None, now=uow.now).due_fiscal_year = 2569


def _in_the_units(year: Year) -> None:
    year.unit(UNCHANGED, "decide_review", "no_change", comment="เป้าหมายยังเหมาะสม", **year.meeting)
    year.unit(UNCHANGED, "sign_unchanged")
    for unit in (RETURNED, REJECTED, UNCHANGED):
        year.unit(unit, "cluster_input", projects=f"ถนนสาย{NAMES[unit]}\nตลาดกลาง", summary="ประโยชน์ร่วม")
    for unit in (RETURNED, REJECTED):
        _to_the_committee(year, unit)
    _answer_remarks(year)
    year.unit(POSTPONED, "decide_review", "revise", **year.meeting)
    year.clerks.product.clock.advance(days=35)  # beyond the cut-off
    year.clerks.sign_in_anew()
    year.unit(POSTPONED, "consolidate", note="รวมตลาดกลางเป็นโครงการเดียว")
    _draft(year, POSTPONED)
    for unit in (RETURNED, REJECTED, POSTPONED):
        _hand_in(year, unit)
    year.unit(LATE, "cluster_input", projects="รถไฟชานเมือง\nศูนย์กระจายสินค้า", summary="เชื่อมสองจังหวัด")
    year.unit(POSTPONED, "settle_addendum", "carry_over")


def _to_the_committee(year: Year, unit: str) -> None:
    year.unit(unit, "decide_review", "revise", **year.meeting)
    year.unit(unit, "work_plan", note="แผนงาน", questions="ผลการดำเนินงาน")
    year.unit(unit, "close_collection")
    year.unit(unit, "analysis", summary="ผลวิเคราะห์")
    year.unit(unit, "survey", respondents=400, summary="ผลสำรวจ")
    _draft(year, unit)


def _draft(year: Year, unit: str) -> None:
    year.upload(unit, "draft", "แผน.pdf", role="plan")
    if unit == RETURNED:
        year.upload(unit, "draft", "แบบ จ.1.pdf", role="forms")
    year.unit(unit, "draft", substance_changed=False)


def _answer_remarks(year: Year) -> None:
    office = drafters(RETURNED)
    page = year.clerks.send(office, year.page(RETURNED, "remarks"), "/close", {"answer": "หน้า 42"})
    year.seen["no reason"] = page = year.clerks.send(office, page, "/carry")
    year.clerks.send(office, page, "/carry", {"reason": "โครงการยังไม่แล้วเสร็จ"})


def _hand_in(year: Year, unit: str) -> None:
    year.unit(unit, "committee_resolution", "approve", **year.meeting)
    _sign(year, unit)


def _sign(year: Year, unit: str) -> None:
    year.unit(unit, "sign_submission", "sign")


def _the_first_bundle(year: Year) -> None:
    agreed = {"decision": "agree"}
    year.nation("screen", RETURNED, "return", comment="ตัวชี้วัดไม่ครบ")
    _send_a_copy(year)
    year.upload(RETURNED, "correct", "แผน แก้ไข.pdf", replaces="แผน.pdf", role="attachment")
    year.unit(RETURNED, "correct", substance_changed=False)
    _sign(year, RETURNED)
    for unit in (RETURNED, REJECTED, POSTPONED):
        year.nation("screen", unit, "approve")
    year.nation("close_intake", outcome="close")
    year.clerks.product.clock.advance(minutes=1)
    back = {"decision": "return", "comment": "งบประมาณไม่ตรงกับโครงการ"}
    year.meets("regional_review", {REJECTED: agreed, RETURNED: back, POSTPONED: agreed})
    year.meets("policy_resolution", {REJECTED: agreed, POSTPONED: {"decision": "defer", "comment": "รอผลการศึกษา"}})
    year.meets("cabinet_resolution", {REJECTED: {"decision": "reject", "comment": "ขัดกับแผนระดับชาติ"}})
    year.unit(REJECTED, "answer_rejection", "end", comment="จะเสนอในรอบหน้า")


def _send_a_copy(year: Year) -> None:
    office, page = year.clerks.take(f"{CYCLE}/{RETURNED}", "correct")
    year.seen["a copy"] = year.clerks.send(office, year.clerks.send(office, page, "/editions"), "/complete")


def _those_on_their_own_way(year: Year) -> None:
    _to_the_announcement(year, POSTPONED, "policy_resolution")
    year.upload(RETURNED, "correct", "แบบ จ.1 แก้ไข.pdf", replaces="แบบ จ.1.pdf")
    year.unit(RETURNED, "correct", substance_changed=False)
    _sign(year, RETURNED)
    year.nation("screen", RETURNED, "approve")
    _to_the_announcement(year, RETURNED, "regional_review", "policy_resolution", remark=OF_CABINET)
    _to_the_committee(year, LATE)
    _hand_in(year, LATE)
    year.nation("screen", LATE, "approve")
    _to_the_announcement(year, LATE, "regional_review", "policy_resolution")


def _to_the_announcement(year: Year, unit: str, *bodies: str, remark: str = "") -> None:
    for body in bodies:
        year.meets(body, {unit: {"decision": "agree"}})
    said = {"decision": "approve_with_observations", "observations": remark} if remark else {"decision": "approve"}
    year.meets("cabinet_resolution", {unit: said})
    year.nation("circulate", unit, **year.letter)
    year.unit(unit, "announce", announced_on=year.clerks.product.day(), url="https://example.go.th/plan", notified=True)


def test_each_plan_ends_as_an_official_would_expect_and_the_cycle_with_them(year: Year) -> None:
    with year.clerks.product.engine.reading() as read:
        states = {unit: get_document(read.session, f"{CYCLE}/{unit}").state for unit in NAMES}
        (cycle,) = read.instances.find(process_id="planning-cycle", business_key=CYCLE, limit=1)

    announced = dict.fromkeys((LATE, RETURNED, POSTPONED), "announced")
    assert states == announced | {REJECTED: "rejected", UNCHANGED: "unchanged"}
    assert cycle.state == "completed"


@pytest.mark.parametrize(
    "task",
    [
        *(f"{RETURNED} {step}" for step in ("committee_resolution", "sign_submission", "screen", "cabinet_resolution")),
        f"{REJECTED} regional_review",  # with others on the agenda
        f"{RETURNED} policy_resolution",
    ],
)
def test_whoever_decides_has_the_remarks_before_them(year: Year, task: str) -> None:
    rows = [text_at_xpath(row, ".") for row in year.seen[task].xpath(f"{REMARKS}//li")]

    ((left,), (carried,), (answered,)) = (
        [row for row in rows if row.startswith(text)] for text in (OPEN, CARRIED, ANSWERED)
    )
    assert len(rows) == 3
    assert left.startswith(f"{OPEN} ยังไม่ได้ตอบ")
    assert carried.startswith(f"{CARRIED} ยกไปฉบับถัดไป")
    assert carried.endswith("โครงการยังไม่แล้วเสร็จ")
    assert answered.startswith(f"{ANSWERED} ตอบแล้ว")
    assert answered.endswith("หน้า 42")


def test_no_remark_is_carried_on_without_a_reason(year: Year) -> None:
    assert "โปรดกรอก “เหตุผลที่ยังไม่ตอบในฉบับนี้”" in text_at_xpath(year.seen["no reason"], "//*[@data-error-summary]")


def test_the_announcement_names_the_remarks_that_stay_open_and_the_next_year_has_them(year: Year) -> None:
    asked = text_at_xpath(year.seen[f"{RETURNED} announce"], REMARKS)
    named = text_at_xpath(year.page(RETURNED, ""), "//*[@data-named-remarks]")
    next_year = text_at_xpath(year.clerks.take(f"{NEXT_CYCLE}/{RETURNED}", "decide_review")[1], REMARKS)

    for shown in (asked, named, next_year):
        assert [remark in shown for remark in (OPEN, CARRIED, OF_CABINET, ANSWERED)] == [True, True, True, False]


def test_no_change_carries_the_remarks_on_with_the_reason_of_the_committee(year: Year) -> None:
    assert OPEN in text_at_xpath(year.seen[f"{UNCHANGED} decide_review"], REMARKS)
    register = text_at_xpath(year.page(UNCHANGED, "remarks"))
    assert "ตอบในฉบับทบทวน ปีงบประมาณ 2570" in register
    assert "เนื่องจากไม่ทบทวนแผน" in register
    assert "เป้าหมายยังเหมาะสม" in register


def test_a_correction_begins_with_what_was_there(year: Year) -> None:
    assert "ยังเหมือนฉบับที่ถูกส่งกลับ" in text_at_xpath(year.seen["a copy"], "//*[@data-error-summary]")
    assert files(year.page(RETURNED)) == [
        ["แบบ จ.1 แก้ไข.pdf", "แผน แก้ไข.pdf"],
        ["แบบ จ.1.pdf", "แผน แก้ไข.pdf"],
        ["แบบ จ.1.pdf", "แผน.pdf"],
    ]


def test_next_year_begins_with_the_plan_in_force_where_there_is_one(year: Year) -> None:
    begun = year.clerks.send(drafters(RETURNED), year.page(RETURNED, cycle=NEXT_CYCLE), "/editions")

    assert files(begun) == [["แบบ จ.1 แก้ไข.pdf", "แผน แก้ไข.pdf"]]
    assert not year.page(REJECTED, cycle=NEXT_CYCLE).xpath("//form[contains(@action, '/editions')]")


def test_the_cluster_reads_its_members_projects_where_it_decides(year: Year) -> None:
    for step in ("consolidate", "committee_resolution", "sign_submission"):
        assert "ถนนสายลำพูน" in map(str.strip, year.seen[f"{POSTPONED} {step}"].xpath(f"{INPUTS}//li/text()"))


def test_an_input_after_the_signature_is_kept_for_the_next_edition(year: Year) -> None:
    asked = year.seen[f"{POSTPONED} settle_addendum"]

    assert text_at_xpath(asked, f"{INPUTS}//li//li") == "รถไฟชานเมือง ศูนย์กระจายสินค้า"
    assert asked.xpath("//button[@name='v:outcome']/@value") == ["carry_over"]
    assert "ข้อมูลของจังหวัดท่านไม่ได้รวมอยู่ในแผนฉบับนี้" in year.told(drafters(LATE))
    next_year = text_at_xpath(year.clerks.take(f"{NEXT_CYCLE}/{POSTPONED}", "decide_review")[1], INPUTS)
    assert "รถไฟชานเมือง" in next_year
    assert "ถนนสายลำพูน" not in next_year


@pytest.mark.parametrize(
    ("office", "said"),
    [
        (f"governor@{RETURNED}", "หน่วยงานต้องแก้ไขแผนแล้วเสนอใหม่"),
        (f"governor@{RETURNED}", "เหตุผล: งบประมาณไม่ตรงกับโครงการ"),
        (drafters(RETURNED), "หน่วยงานต้องประกาศแผนเมื่อได้รับหนังสือแจ้งมติ มีข้อสังเกตที่ต้องตอบ 1 ข้อ"),
        (drafters(POSTPONED), "แผนจะเข้าการประชุมครั้งถัดไป"),
        (drafters(POSTPONED), "เหตุผล: รอผลการศึกษา"),
        (f"governor@{REJECTED}", "หน่วยงานต้องแจ้งว่าจะแก้ไขแผน ขอให้ทบทวนมติ หรือยุติแผน"),
        (f"agency@{REJECTED}-AGRI", "ยุติในรอบนี้ โปรดใช้แผนฉบับเดิมต่อไป"),
        (f"agency@{UNCHANGED}-AGRI", "เหตุผล: เป้าหมายยังเหมาะสม"),
        (f"agency@{LATE}-AGRI", "จังหวัดเชียงใหม่ ประกาศใช้แผนแล้ว"),
    ],
)
def test_units_and_offices_are_told_each_result_with_its_reason_and_what_follows(
    year: Year, office: str, said: str
) -> None:
    assert said in year.told(office)


@pytest.mark.parametrize(
    ("reader", "plan", "reason", "theirs"),
    [
        (POSTPONED, RETURNED, "ตัวชี้วัดไม่ครบ", "โปรดประสาน"),
        (POSTPONED, RETURNED, "งบประมาณไม่ตรงกับโครงการ", "โปรดประสาน"),
        (POSTPONED, REJECTED, "ขัดกับแผนระดับชาติ", "โปรดประสาน"),
        (LATE, POSTPONED, "รอผลการศึกษา", "แผนของท่านดำเนินการต่อไปตามเดิม"),
    ],
)
def test_a_cluster_and_its_provinces_hear_of_each_others_national_results(
    year: Year, reader: str, plan: str, reason: str, theirs: str
) -> None:
    lines = [
        text_at_xpath(one, ".") for one in year.clerks.read(drafters(reader), "/notifications").find_class("note-row")
    ]

    assert [one for one in lines if all(part in one for part in (NAMES[plan], f"เหตุผล: {reason}", theirs))]


def test_nobody_is_told_of_the_results_of_a_neighbour(year: Year) -> None:
    assert "ขัดกับแผนระดับชาติ" in year.told(f"governor@{REJECTED}")
    assert "ขัดกับแผนระดับชาติ" not in year.told(f"governor@{RETURNED}")


def test_the_audit_report_tells_of_a_missed_intake_and_names_who_has_circulated_and_announced(year: Year) -> None:
    late, in_time = (year.clerks.read("auditor@TH", f"/audit/plans/{CYCLE}/{unit}") for unit in (LATE, RETURNED))

    assert text_at_xpath(late, "//*[@id='missed-intake']").startswith("แผนนี้ส่งถึงส่วนกลางหลังปิดรับแผนแล้ว")
    assert not in_time.xpath("//*[@id='missed-intake']")
    *_, circular, announcement = (
        text_at_xpath(one, ".") for one in late.xpath("//*[@aria-labelledby='decisions-title']/ol/li")
    )
    for said, office in ((circular, NESDC), (announcement, drafters(LATE))):
        assert year.clerks.product.holder(office).name in said
    assert "https://example.go.th/plan" in announcement
    assert text_at_xpath(in_time, f"//li[starts-with(normalize-space(), '{OF_CABINET}')]").count("ยังไม่ได้ตอบ") == 1
