"""Similar names while one is typed, and two versions of a Thai text word by word."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.richtext.word_diff import redline, split_into_tokens
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.similarity.similar_names import find_similar_in_plan
from tests.unit.plans.content.plans import plan

NAMES = {
    "road": "โครงการก่อสร้างถนน คสล. บ้านป่าตาล หมู่ที่ ๔",
    "longer": "ก่อสร้างถนนคอนกรีตเสริมเหล็กพร้อมรางระบายน้ำ บ้านสันทราย",
    "weir": "โครงการก่อสร้างฝายน้ำล้นบ้านป่าตาล",
}


@pytest.mark.parametrize(
    ("typed", "but", "found"),
    [
        ("ก่อสร้างถนนคอนกรีตเสริมเหล็ก บ้านป่าตาล ม.4", "", "road longer"),
        ("ก่อสร้างถนนคอนกรีตเสริมเหล็ก บ้านป่าตาล ม.4", "road", "longer"),
        ("ก่อสร้างฝายนําล้น", "", "weir"),
        ("ปลูกข้าวอินทรี", "", "project"),
        ("โครงการ", "", ""),
        ("ส่งเสริมการท่องเที่ยว", "", ""),
        ("\x00😀" * 5_000, "", ""),
    ],
    ids=range(7),
)
def test_names_are_found_however_they_are_spelt_the_most_alike_first(typed: str, but: str, found: str) -> None:
    content = plan(*(Item(uid=uid, body=Project(name=name)) for uid, name in NAMES.items()))

    assert [one.uid for one in find_similar_in_plan(content, typed, excluded_uid=but)] == found.split()


@pytest.mark.parametrize(
    ("one", "other", "marked"),
    [
        ("จังหวัดจะสร้างฝายให้เกษตรกรในปีหน้า", "จังหวัดจะซ่อมฝายให้ชาวบ้านในปีหน้า", (["สร้าง", "เกษตรกร"], ["ซ่อม", "ชาวบ้าน"])),
        ("ร้อยละ ๑๕ ของ 1,200 ไร่", "ร้อยละ  15 ของ 1,250 ไร่", (["1,200"], ["1,250"])),
        ("ปลูกข้าว", "", (["ปลูกข้าว"], [])),
        ("ก" + " a" * 2_000, "ก" + " b" * 2_000, ([" ".join("a" * 2_000)], [" ".join("b" * 2_000)])),
    ],
    ids=range(4),
)
def test_only_the_words_that_differ_are_marked_and_nothing_is_lost(one: str, other: str, marked: tuple) -> None:
    sides = redline(one, other)

    assert tuple([text for text, differs in side if differs] for side in sides) == marked
    assert ["".join(text for text, _differs in side) for side in sides] == [one, other]


@pytest.mark.parametrize("text", ["เ", "แเ่้ำ", "่กเ", "ก\nเข\r😀ๆฯ"])
def test_what_is_no_thai_word_stays_whole(text: str) -> None:
    assert "".join(split_into_tokens(text)) == text
