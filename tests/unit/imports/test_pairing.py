"""The rule that pairs the records of a file's second version with those of the first."""

import random

import pytest

from saanphaen.workflows.imports import pairing
from saanphaen.workflows.imports.pairing import DIFFERENT, Pair, Record, pair_records, replaced_places, with_pair

POST = {"office": "สำนักงานจังหวัด", "title": "นักวิเคราะห์", "start": "2025-10-01"}
WEIR = {"unit": "ชลประทาน", "place": "หมู่ที่ 4", "2571": "1740000", "2572": "865000"}


@pytest.mark.parametrize(
    ("old", "new", "is_similar"),
    [
        (("วิทยา สุขสวัสด์", POST), ("วิทยา สุขสวัสดิ์", POST | {"email": "w@example.org"}), True),
        (("สมศรี ใจดี", POST | {"email": "s@example.org"}), ("กัญญารัตน์ ใจดี", POST | {"email": "k@example.org"}), True),
        (("สมศรี ใจดี", POST), ("ประยูร ทองมาก", POST | {"start": "2026-10-01"}), False),
        (("ขุดสระ หมู่ที่ 4", WEIR), ("ขุดสระ หมู่ที่ 5", WEIR | {"place": "หมู่ที่ 5"}), True),
        (("ขุดสระ", WEIR), ("ขุดสระเก็บน้ำเพื่อการเกษตรบ้านห้วยสมมติ", WEIR | {"2571": "1"}), True),
        (("ขุดสระ หมู่ที่ 4", WEIR), ("เพิ่มแหล่งน้ำต้นทุน", WEIR), True),
        (("ขุดสระ หมู่ที่ 4", WEIR), ("ขุดสระ หมู่ที่ 5", WEIR | {"place": "หมู่ที่ 5", "2571": "1", "2572": "2"}), False),
        (("ขุดสระ", dict.fromkeys("abcde", "500000")), ("อบรมครู", dict.fromkeys("abcde", "500000")), False),
    ],
)
def test_the_less_alike_two_names_are_the_more_fields_must_agree(old, new, is_similar):
    assert bool(pair_records([Record("old", *old)], [Record("new", *new)], {})) == is_similar


def test_pairs_are_one_to_one_and_a_rejected_pair_frees_its_gone_record():
    gone = [Record("weir", "ก่อสร้างฝายบ้านดอย", WEIR)]
    new = [Record("1", "ก่อสร้างฝายบ้านดอยล่าง", WEIR | {"2571": "1"}), Record("2", "ก่อสร้างฝายบ้านดอยบน", WEIR)]

    assert pair_records(gone, new, {}) == {"2": Pair("2", "weir", None)}
    assert pair_records(gone, new, {"2": DIFFERENT}) == {"1": Pair("1", "weir", None), "2": Pair("2", "weir", "")}
    assert pair_records(gone, new, {"1": "weir", "2": "weir"}) == {"1": Pair("1", "weir", "weir")}
    assert list(pair_records(gone, new, {}, may_pair=lambda new_key, _gone_key: new_key == "1")) == ["1"]


def test_any_two_can_be_paired_by_hand():
    answers = with_pair({"1": "weir"}, "2", "weir")

    assert pair_records([Record("weir", "ฝาย")], [Record("1", "ฝายใหม่"), Record("2", "ถนน")], answers)["2"].is_same
    assert with_pair(answers, "1", "") == answers == {"2": "weir"}


def test_a_record_that_takes_the_place_of_another_is_asked_about():
    old, new = replaced_places("abcd", "acd"), replaced_places("axcdy", "acd")
    gone = [Record("b", "ฝาย", anchors=[old["b"]])]

    assert list(pair_records(gone, [Record(key, "ถนน", anchors=[new[key]]) for key in "yx"], {})) == ["x"]
    assert replaced_places("ab", "") == {}


def test_a_long_list_in_which_every_name_changed_takes_a_few_comparisons_for_each_record(monkeypatch):
    chance, compared = random.Random(1), []
    gone = [
        Record(str(key), f"ก่อสร้างถนนสาย {key} บ้านดอย", WEIR | {"2571": str(chance.randrange(10**7))})
        for key in range(3000)
    ]
    new = [Record(old.key, f"งาน{old.name}ใหม่", old.fields) for old in gone]
    compare = pairing._lead_of_agreeing_fields
    monkeypatch.setattr(pairing, "_lead_of_agreeing_fields", lambda *both: compared.append(1) or compare(*both))

    assert [pair.gone for pair in pair_records(gone, new, {}).values()] == [old.key for old in gone]
    assert len(compared) <= 8 * len(new)


def test_thousands_of_renamed_records_are_paired_by_their_fields_or_else_by_their_names():
    def records(prefix, suffix):
        fields = ({"unit": "a", "place": "b", "total": str(max(number, 9))} for number in range(2_100))
        return [Record(f"{prefix}{number}", f"road {number}{suffix}", one) for number, one in enumerate(fields)]

    pairs = pair_records(records("old", ""), records("new", " (north)"), {})

    assert [pair.gone for pair in pairs.values()] == [f"old{number}" for number in range(2_100)]
