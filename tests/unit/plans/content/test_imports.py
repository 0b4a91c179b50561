"""The preview of importing a list into a plan, and the round trip of an exported workbook."""

from __future__ import annotations

import io
from dataclasses import replace
from decimal import Decimal

import pytest
from openpyxl import load_workbook

from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Money, Place, Typed
from tests.support.imports.list_files import workbook
from tests.support.plans.content_files import exported, lay, proposal_lines
from tests.unit.plans.content.plans import FRAME, OFFICE, plan

HEADS = ("ชื่อโครงการ", "แผนงาน", "ตัวชี้วัด", "หน่วยงาน", "พื้นที่", "ปี 2571", "ปี 2572", "รวม")


def test_typed_names_are_matched_or_kept_and_other_numbers_are_another_indicator() -> None:
    file = workbook(
        HEADS,
        (
            "สร้างฝาย",
            "แนวทางที่ ๑ ส่งเสริมการผลิตข้าวอินทรีย์ครบวงจร",
            "ผลผลิตข้าวอินทรีเพิ่มขึ้น ร้อยละ ๖",
            "สนง.เกษตรจังหวัด",
            "อ.งาว",
            500_000,
            None,
            500_000,
        ),
        ("ขุดสระ", "แผนงานเกษตรปลอดภัย", "ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ 20", "ชมรมชาวนา", "ดาวอังคาร", 500_000, None, 500_000),
    )

    found = lay(plan(), file)

    kept = dict.fromkeys(("unit", "place"), "kept_as_typed")
    assert proposal_lines(found) == [("new", {"indicator": "guessed"}), ("new", kept)]
    assert [one.uid for one in found.after.every(Project)[1].body.links] == ["guideline", None], "nobody said yes"
    old, weir, pond = (one.body for one in lay(found.after, file, confirms=True).after.every(Project))
    assert old == plan().items["project"].body, "a missing row deletes nothing"
    assert ([one.uid for one in weir.links], weir.parties[0].unit, weir.places[0].area) == (
        ["guideline", "indicator"],
        "TH-52-AGRI",
        "5205",
    )
    assert [one.uid for one in pond.links] == ["programme", None]
    assert (pond.links[1].typed[-2:], pond.parties[0].name, pond.places[0].text) == ("20", "ชมรมชาวนา", "ดาวอังคาร")


def test_what_a_plan_has_none_of_is_said_once_and_is_no_doubt_of_a_line() -> None:
    file = workbook(
        ("ชื่อโครงการ", "ประเด็นการพัฒนา", "แผนงาน", "ปี 2571"),
        ("สร้างฝาย", "ท่องเที่ยว", "เมืองเก่า", 500_000),
        ("ขุดสระ", "ท่องเที่ยว", "เมืองเก่า", "รอสำรวจ"),
    )

    empty, written = lay(Content(FRAME, []), file), lay(plan(), file)

    assert (empty.missing_kinds, written.missing_kinds) == (["issue", "programme"], [])
    assert proposal_lines(empty) == [("new", {}), ("new", {"money.2028": "unreadable"})]
    assert [link.typed for link in empty.after.every(Project)[0].body.links] == ["ท่องเที่ยว", "เมืองเก่า"]
    assert proposal_lines(written)[0] == ("new", dict.fromkeys(("issue", "programme"), "kept_as_typed"))


def test_money_is_read_as_people_write_it_and_what_is_none_is_kept() -> None:
    file = workbook(
        ("ชื่อโครงการ", "ปี 2571", "ปี 2575", "รวม", "หน่วยงาน"),
        ("สร้างฝาย", "๒,๕๐๐,๐๐๐", "-", "2,500,000.-"),
        ("ขุดสระ", 0, "2.5 ล้านบาท", 2_600_000),
        ("ทำถนน", "รอสำรวจ", "(500)", None),
        (None, 5_000, None, 5_000, "ชมรมชาวนา"),
    )

    found = lay(Content(FRAME, []), file)

    weir, pond, road = found.after.every(Project)
    assert [found.after.money(one.uid) for one in (weir, pond, road)] == [
        {2028: 250_000_000},
        {2028: 0, 2032: 250_000_000},
        {},
    ]
    assert road.body.typed == (Typed(field="money.2028", text="รอสำรวจ"), Typed(field="money.2032", text="(500)"))
    assert [state for state, _cells in proposal_lines(found)] == ["new", "new", "new", "left"]
    assert (proposal_lines(found)[1][1], found.is_whole) == ({"total": "doubtful"}, False)
    assert [(one.difference, one.computed) for one in found.findings if one.difference] == [(10_000_000, 250_000_000)]
    of_money = [one for one in list_open_findings(found.after) if one.code in {Gap.SUM_MISMATCH, Gap.YEAR_OUTSIDE}]
    assert [(one.uid, one.field, one.difference) for one in of_money] == [
        (pond.uid, "total", 10_000_000),
        (pond.uid, "money.2032", None),
    ]
    assert lay(found.after, exported(found.after)).items == []


def test_a_small_amount_keeps_its_digits_below_the_satang() -> None:
    heads = ("ชื่อโครงการ", "ปี 2571", "รวม")
    file = workbook(heads, ("สร้างฝาย", 1.2345, 1.2345), ("ขุดสระ", 0.1 + 1.1, None), ("ทำถนน", 5_000.004, None))

    found = lay(Content(FRAME, []), file)

    assert proposal_lines(found)[0] == ("new", {"money.2028": "small_amount", "total": "small_amount"})
    small = [(one.field, one.text) for one in list_open_findings(found.after) if one.code is Gap.SMALL_AMOUNT]
    assert small == [("money.2028", "1.2345"), ("total", "1.2345"), ("money.2028", "1.20")]
    assert found.after.money() == {2028: 500_120}
    assert lay(found.after, exported(found.after)).items == []
    typed = lay(plan(), exported(plan(), ("I2", 0.004))).after.items["project"].body.typed
    assert typed == (Typed(field="money.2028", text="0.004"),)
    parts = workbook(heads[:2], ("สร้างฝาย", None), ("กิจกรรมที่ 1 ขุด", 1.5), ("กิจกรรมที่ 2 ถม", 1.2345))
    assert lay(Content(FRAME, []), parts).after.every(Project)[0].body.typed[0].text == "1.5 + 1.2345"


def test_a_list_of_another_province_is_told_by_most_places_or_its_title() -> None:
    def other(title: str, *places: str) -> list[tuple[str | None, str]]:
        rows = ((f"ฝาย {at}", place, 5_000) for at, place in enumerate(places))
        found = read_list(workbook((title,), ("ชื่อโครงการ", "พื้นที่", "ปี 2571"), *rows), FRAME).findings
        return [(one.kind, one.text) for one in found if one.code == "other_province"]

    assert other("บัญชี", "ต.กลาง อ.เสลภูมิ", "โพนทอง", "อ.เมือง จ.ร้อยเอ็ด", "อ.งาว") == [(None, "จ.ร้อยเอ็ด")]
    assert other("บัญชีโครงการจังหวัดร้อยเอ็ด พ.ศ. 2571", "ทุกอำเภอ") == [("title", "จ.ร้อยเอ็ด")]
    assert other("บัญชีโครงการจังหวัดลำปาง", "อ.เสลภูมิ", "อ.งาว") == []
    assert other("โครงการของจังหวัดน่าน และจังหวัดลำปาง", "บ้านลับแล", "ต.โพนทอง") == []


def test_a_known_project_changes_by_cell_and_the_same_works_elsewhere_are_another() -> None:
    file = workbook(
        HEADS,
        ("ปลูกข้าวอินทรีย์", None, None, None, "อำเภองาว", 9_000, None, None),
        ("ปลูกข้าวอินทรีย์", None, None, None, "อำเภอแจ้ห่ม", "-", 2_000, None),
    )

    found = lay(plan(), file)

    assert proposal_lines(found) == [("new", {}), ("changed", {"money.2028": "changed"})]
    assert found.after.items["project"] == plan().items["project"]
    spent = plan().items["activity"].body.money[1]
    assert found.after.items["activity"].body.money == (spent, Money(year=2029, satang=200_000, source="งบจังหวัด"))

    divided = plan(Item(uid="second", parent="project", body=Activity(money=(Money(year=2029, satang=1),))))
    found = lay(divided, file)
    assert proposal_lines(found)[1] == ("unchanged", {"money.2028": "divided", "money.2029": "divided"})
    assert (found.after.money("project"), found.is_whole) == (divided.money("project"), False)


@pytest.mark.parametrize("heading", ["ยุทธศาสตร์ชาติ", "ความสอดคล้องกับยุทธศาสตร์ชาติ 20 ปี (ด้านที่)"])
def test_a_column_of_national_strategies_links_projects_and_reports_an_unknown_entry(heading) -> None:
    file = workbook(("ชื่อโครงการ", heading, "ปี 2571"), ("สร้างฝาย", "ด้านที่ 2, 5", 500_000), ("ขุดสระ", "2, 9", 500_000))

    found = lay(plan(), file)

    linked = [[link.node for link in project.body.alignments] for project in found.after.every(Project)[1:]]
    assert linked == [["ด้านที่ 2", "ด้านที่ 5"], []]
    assert proposal_lines(found)[1][1] == {"strategy": "no_strategy"}
    assert lay(found.after, file).items == []


def test_coordinates_a_misspelt_district_and_a_division_of_an_office_are_understood() -> None:
    file = workbook(
        ("ชื่อโครงการ", "หน่วยงาน", "พื้นที่", "พิกัด", "ปี 2571"),
        ("สร้างฝาย", f"กลุ่มอารักขาพืช {OFFICE}", "บ้านป่า อ.ห้างฉัตต", "18.3123, 99.3487", 500_000),
        ("ขุดสระ", None, "อ.งาว", "ริมห้วย", 500_000),
    )

    found = lay(plan(), file, confirms=True)

    weir, typed = found.after.every(Project)[1].body, lay(plan(), file).after.every(Project)[1].body
    assert [(one.text, one.area) for one in typed.places] == [("บ้านป่า อ.ห้างฉัตต", None)]
    assert lay(found.after, file).items == [], "what was confirmed once stays"
    assert weir.places == (
        Place(text="บ้านป่า อ.ห้างฉัตร", area="5212", latitude=Decimal("18.3123"), longitude=Decimal("99.3487")),
    )
    assert ([one.unit for one in weir.parties], proposal_lines(found)[1][1]) == (["TH-52-AGRI"], {"point": "no_point"})


def test_no_guess_of_an_area_or_a_guideline_enters_the_plan_unless_it_is_confirmed() -> None:
    in_rows = workbook(("ตัวชี้วัด", "อำเภอ", "ปี 2568"), ("พื้นที่ป่า", "ห้างฉัตต", 4), ("พื้นที่ป่า", "งาว", 5))
    in_columns = workbook(("ตัวชี้วัด", "ปี", "ห้างฉัตต", "งาว"), ("พื้นที่ป่า", 2568, 4, 5))
    for file in (in_rows, in_columns):
        typed = lay(Content(FRAME, []), file)
        assert [(one.typed, one.meant, len(lines)) for one, lines in typed.guesses()] == [("ห้างฉัตต", "5212", 1)]
        for found, first in (
            (typed, Place(text="ห้างฉัตต")),
            (lay(typed.after, file, confirms=True), Place(area="5212")),
        ):
            assert [one.body.place for one in found.after.every(Indicator)] == [first, Place(area="5205")]

    file = workbook(("ชื่อโครงการ", "แผนงาน", "ปี 2571"), ("สร้างฝาย", "ส่งเสริมการผลิตข้าวอินทรีครบวงจร", 500_000))
    links = [lay(plan(), file, confirms=yes).after.every(Project)[1].body.links for yes in (False, True)]
    assert [(one.kind, one.uid) for (one,) in links] == [("programme", None), ("guideline", "guideline")]


def test_figures_become_actuals_targets_and_the_baseline() -> None:
    def figures(last: float) -> bytes:
        return workbook(
            ("ตัวชี้วัด", "หน่วยนับ", "ปี 2568", "ปี 2569", "ปี 2571"),
            ("รายได้ครัวเรือน", "บาท", "รอผล", last, 30),
            ("ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ 6", "ร้อยละ", 1, 2, 3),
        )

    first = lay(plan(), figures(20.5))
    found = lay(first.after, figures(21))

    assert proposal_lines(first) == [("new", {"values.2025": "unreadable"}), ("changed", {"targets.2028": "changed"})]
    known, income = (one.body for one in found.after.every(Indicator))
    assert [(one.year, one.actual, one.target) for one in income.values] == [(2026, 21, None), (2028, None, 30)]
    assert (income.baseline, income.typed[0].text) == (Baseline(value=Decimal(21), year=2026), "รอผล")
    assert known.baseline == Baseline(value=Decimal(0)), "somebody has set it"
    assert lay(found.after, exported(found.after)).items == []


def test_a_workbook_keeps_text_as_text_and_comes_back_unchanged() -> None:
    names = ("=1+1", "รวม", "- 007", "๐๐๗\nสอง  บรรทัด", "")
    content = plan(*(Item(uid=f"p{at}", body=Project(name=name)) for at, name in enumerate(names)))

    file = exported(content)

    page = load_workbook(io.BytesIO(file)).worksheets[0]
    assert [(cell.value, cell.data_type) for cell in page["B"][2:6]] == [(name, "s") for name in names[:4]]
    assert page["I2"].value == 1_000_000.5
    assert proposal_lines(lay(content, file)) == [("unchanged", {})] * 7


def test_a_workbook_changes_what_only_its_office_has_changed() -> None:
    edited = exported(plan(), ("B2", "ปลูกข้าวหอม"))
    meanwhile = plan(activity={"money": (Money(year=2028, satang=500, source="งบจังหวัด"),)})

    assert [item.body for item in lay(plan(), edited).items] == [
        replace(plan().items["project"].body, name="ปลูกข้าวหอม")
    ]
    assert lay(meanwhile, exported(plan())).items == []
    merged = lay(meanwhile, edited).after
    assert (merged.items["project"].body.name, merged.money("project")) == ("ปลูกข้าวหอม", {2028: 500})
    more = lay(meanwhile, exported(plan(), ("J2", 7_000))).after
    assert (more.money("project"), more.items["project"].body.stated_total) == ({2028: 500, 2029: 700_000}, None)
    conflict = lay(meanwhile, exported(plan(), ("B2", "ปลูกข้าวหอม"), ("I2", 9_000)))
    assert (conflict.items, conflict.lines[0].state) == ([], "conflict")
    assert [(one.field, one.old, one.new) for one in conflict.lines[0].cells if one.doubt] == [
        ("money.2028", 500, 900_000)
    ]
    assert [
        proposal_lines(lay(one, exported(plan(), ("R2", word))))[0]
        for one, word in ((plan(), "ไม่ลบ"), (meanwhile, "ลบ"))
    ] == [
        ("left", {"remove": "no_removal"}),
        ("conflict", {"remove": "conflict"}),
    ]
    assert lay(plan(), exported(plan(), ("R2", " ลบ"))).after.items == plan(without="project activity").items
    negative = lay(plan(), exported(plan(), ("I2", -500))).after
    assert negative.items["project"].body.typed == (Typed(field="money.2028", text="-500.00"),)
    assert negative.money("project") == plan().money("project")
    assert proposal_lines(lay(plan(without="project activity"), edited))[0][1]["name"] == "gone"
    assert proposal_lines(lay(plan(without="project activity"), exported(plan(), ("R2", "ลบ"))))[0] == ("unchanged", {})
    copied = lay(plan(), exported(plan(), ("B2", "ปลูกข้าวหอม"), copies=True))
    assert [(line.state, line.uid == "project") for line in copied.lines[:2]] == [("new", False), ("unchanged", True)]


def test_a_question_names_an_indicator_by_its_column() -> None:
    file = workbook(
        ("YEAR", "PROVINCE_THAI", "MALE", "FEMALE", "POP"),
        *(("2565-12", name, 300, 400, 700) for name in ("จังหวัดลำปาง", "จังหวัดน่าน", "จังหวัดแพร่")),
        sheet="Sheet1",
    )

    asked = read_list(file, FRAME).interpretation.questions
    assert [one.facts["measure"] for one in asked if one.reason == "yearly_value"] == ["MALE"]


@pytest.mark.parametrize("amounts", [("236.000",), ("รอสำรวจ",), (None, "200,000", "36.000"), ("200.000", "36,000")])
def test_an_unreadable_amount_keeps_the_stored_budget(amounts) -> None:
    def listed(first, *parts):
        rows = [(None, f"กิจกรรมที่ {number} ขุดดิน", amount) for number, amount in enumerate(parts, 1)]
        heads = ("ที่", "ชื่อโครงการ", "งบประมาณ (บาท)")
        return workbook(("บัญชีโครงการ ปีงบประมาณ 2571",), heads, (1, "ทำถนน", "48,500"), (2, "ขุดสระ", first), *rows)

    stored = lay(Content(FRAME, []), listed("236,000")).after

    found = lay(stored, listed(*amounts))

    assert [money.satang for activity in found.after.every(Activity) for money in activity.body.money] == [
        48_500_00,
        236_000_00,
    ]
    assert not found.items
    assert proposal_lines(found)[1][1] == {"money.2028": "incomplete"}
