"""Content comparison: moved items, redlines and suggested substantive changes."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.config.settings import Settings, SettingsError, read_variables
from saanphaen.web.plans.checks.comparison.redlines import redlines
from saanphaen.web.plans.checks.comparison.substance_changes import assess_substance
from saanphaen.web.plans.checks.comparison.summaries import describe_amount, summarize_changes
from saanphaen.workflows.core.richtext.word_diff import Edit, inline_diff
from saanphaen.workflows.plans.content.diff.comparison import changes_between, find_action_on
from saanphaen.workflows.plans.content.diff.file_comparison import (
    ContentComparison,
    compare_content_files,
    read_object_versions,
)
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Block, Money, Run, YearValue
from tests.support.plans.content_files import as_file
from tests.unit.plans.content.plans import WHOLE, plan

AIMS = WHOLE[6].body.values
SHIFTED = "งบประมาณรายโครงการเพิ่มขึ้นรวม 100,000.06 บาท จากงบประมาณรวมเดิม 1,000,000.50 บาท"


def compared(old: Content, new: Content) -> ContentComparison:
    return compare_content_files(as_file(old.items.values()), as_file(new.items.values()))


def asking(satang: int) -> Content:
    return plan(activity={"money": (Money(year=2028, satang=satang),)})


def chapters(order: str, **parents: str) -> Content:
    return plan(*(Item(uid=one, parent=parents.get(one), body=Section(name=one)) for one in order))


def test_only_what_left_its_place_has_moved() -> None:
    old, new = chapters("abcde"), chapters("xbcdae", e="b")

    assert [(one.item.uid, one.act) for one in changes_between(old, new)] == [
        ("x", "added"),
        ("a", "moved"),
        ("e", "moved"),
    ]
    assert [find_action_on(old, new, uid) for uid in "abce"] == ["moved", "changed", None, "moved"]


@pytest.mark.parametrize(
    ("old", "new", "told"),
    [
        ("ตั้งจุดรับซื้อ 8 จุด ในทุกอำเภอ", "ตั้งจุดรับซื้อ 12 จุด ในทุกตำบล", "ตั้งจุดรับซื้อ |-8|+12| จุด ในทุก|-อำเภอ|+ตำบล"),
        ("ร้อยละ ๑๕", "ร้อยละ  15", "ร้อยละ  15"),
        ("ส่งเสริมการเกษตรและการค้า", "ป้องกันไฟป่าและหมอกควัน", "-ส่งเสริมการเกษตรและการค้า|+ป้องกันไฟป่าและหมอกควัน"),
        ("เกษตรกรในอำเภอจะลดการเผา", "เกษตรกรในตำบลจะเลิกการเผา", "เกษตรกรใน|-อำเภอจะลด|+ตำบลจะเลิก|การเผา"),
        ("", "ใหม่", "+ใหม่"),
    ],
    ids=range(5),
)
def test_a_redline_goes_by_thai_words(old: str, new: str, told: str) -> None:
    signs = {Edit.KEPT: "", Edit.REMOVED: "-", Edit.ADDED: "+"}

    assert "|".join(signs[edit] + text for text, edit in inline_diff(old, new)) == told


@settings(max_examples=40)
@given(st.lists(st.lists(st.sampled_from(["น้ำ", "ป่า", "และ", " 15 ", "\n", "(ก)"])), min_size=2, max_size=2))
def test_a_redline_holds_both_versions(words: list[list[str]]) -> None:
    old, new = map("".join, words)

    for text, without in ((old, Edit.ADDED), (new, Edit.REMOVED)):
        kept = "".join(piece for piece, edit in inline_diff(old, new) if edit is not without)
        assert "".join(kept.split()) == "".join(text.split())


def test_paragraphs_are_paired_by_id_or_text_and_figures_tell_their_difference() -> None:
    def written(**texts: str) -> dict[str, object]:
        return {"blocks": tuple(Block(id=key, runs=(Run(text=text),)) for key, text in texts.items())}

    old = plan(chapter=written(a="ตัดออก", b="ฝุ่น 8 วัน", c="คงเดิม"))
    aims = (AIMS[0], replace(AIMS[1], target=Decimal("4.5")), YearValue(year=2030, target=Decimal(7)))
    new = plan(chapter=written(b="ฝุ่น 9 วัน", other="คงเดิม", d="เพิ่ม"), indicator={"values": aims})
    files = [as_file(one.items.values()) for one in (old, new)]

    with use_language("th"):
        (chapter,) = redlines(*read_object_versions(*files, "chapter"), "chapter")
        (indicator,) = redlines(*read_object_versions(*files, "issue"), "issue", with_parts=True)
        assert redlines(old, new, "issue") == redlines(old, new, "none") == []

    assert [(one.title, [text for text, edit in one.segments if edit is not Edit.KEPT]) for one in chapter.lines] == [
        ("ย่อหน้าที่ 1 เดิม", ["ตัดออก"]),
        ("ย่อหน้าที่ 1", ["8", "9"]),
        ("ย่อหน้าที่ 3", ["เพิ่ม"]),
    ]
    assert indicator.figures[0][1] == [("พ.ศ. 2572", "6", "4.5", "-1.5"), ("พ.ศ. 2573", "", "7", "")]


@pytest.mark.parametrize(
    ("new", "reasons"),
    [
        (plan(target={"name": "เมืองนวัตกรรม"}), ["แก้ไขเป้าหมายการพัฒนา “เมืองนวัตกรรม”"]),
        (plan(indicator={"name": "ข้าว", "values": AIMS[:1]}), ["แก้ไขตัวชี้วัด “ข้าว”"]),
        (plan(Item(uid="b", body=Project())), ["เพิ่มหรือตัดโครงการ 1 โครงการ คิดเป็นร้อยละ 100 เกินเกณฑ์ร้อยละ 10"]),
        (asking(110_000_056), [f"{SHIFTED} คิดเป็นร้อยละ 10.000001 เกินเกณฑ์ร้อยละ 10"]),
        (asking(110_000_055), None),
        (plan(target={"name": " เมือง น่าอยู่"}, issue={"alignments": ()}, chapter={"name": "บทนำ"}), None),
        (plan(indicator={"source": "สถิติ", "values": (replace(AIMS[0], actual=Decimal(1)), AIMS[1])}), None),
        (plan(Item(uid="data", body=Indicator(name="ประชากร"))), None),
    ],
    ids=range(8),
)
def test_what_is_proposed_as_substance(new: Content, reasons: list[str] | None) -> None:
    with use_language("th"):
        proposed = assess_substance(compared(plan(), new), Settings())
        lenient = assess_substance(
            compared(plan(), new), Settings(substance_kinds=(), substance_money=11, substance_projects=100)
        )

    assert (proposed.reasons if proposed.has_changed else None, lenient.has_changed) == (reasons, False)


def test_thresholds_are_settings() -> None:
    assert read_variables({"SAANPHAEN_SUBSTANCE_KINDS": "Issue, guideline"}) == {
        "substance_kinds": ("issue", "guideline")
    }
    with pytest.raises(SettingsError, match="some of section, need"):
        read_variables({"SAANPHAEN_SUBSTANCE_KINDS": "issues"})


def test_sentences_round_no_money() -> None:
    with use_language("th"):
        assert [describe_amount(one) for one in (4 * 10**9, 598_000_000, 598_300_000, 5_000_000)] == [
            "40 ล้านบาท",
            "5.98 ล้านบาท",
            "5,983,000 บาท",
            "50,000 บาท",
        ]
        assert summarize_changes(compared(plan(), plan())) == []
