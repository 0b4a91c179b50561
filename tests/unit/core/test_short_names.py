"""Short names stay distinguishable and readable."""

import re

from hypothesis import given
from hypothesis import strategies as st

from saanphaen.workflows.core.names.short_names import short_names

PIPE = "ก่อสร้างท่อส่งน้ำและอาคารประกอบระบบส่งน้ำอ่างเก็บน้ำห้วยน้ำรี อันเนื่องมาจากพระราชดำริ"


def test_names_that_differ_at_the_end_keep_that_end():
    villages = ["หมู่ที่ 3 บ้านดงงาม", "หมู่ที่ 7 บ้านสิงห์คอม"]

    short = short_names([f"{PIPE} {PIPE} {village}" for village in villages], 60)

    for village, text in zip(villages, short.values(), strict=True):
        assert text.startswith("ก่อสร้างท่อส่งน้ำ")
        assert text.endswith(village)
        assert len(text) <= 60


def test_names_that_differ_twice_keep_both_differences():
    names = [f"{PIPE} สาย {line} {PIPE} ช่วง {part}" for line in "AB" for part in "12"]

    short = short_names(names, 60)

    assert ["".join(re.findall("[AB12]", text)) for text in short.values()] == ["A1", "A2", "B1", "B2"]
    assert max(map(len, short.values())) <= 60


def test_a_short_name_stays_whole():
    assert short_names(["ขุดลอก\nคลอง", ""]) == {"ขุดลอก\nคลอง": "ขุดลอก คลอง", "": ""}


@given(st.sets(st.lists(st.sampled_from([PIPE, "น้ำ", "1", "2"]), max_size=6).map("".join)), st.integers(30, 120))
def test_different_names_stay_different_and_keep_their_marks(names, limit):
    short = short_names(names, limit)

    assert len(set(short.values())) == len(names)
    assert not any(re.search("…[\u0e30-\u0e3a\u0e47-\u0e4e]|[เแโใไ]…", text) for text in short.values())
