"""All spellings of a letter number compare as equal, and different numbers never do."""

import datetime as dt

import pytest

from saanphaen.workflows.core.letter_numbers import (
    is_blank_letter_number,
    is_same_letter,
    is_same_letter_number,
    letter_number_key,
)


@pytest.mark.parametrize(
    "spelling",
    [
        "มท ๐๒๑๒.๑/ว ๔๘๒",
        "มท0212.1/ว482",
        "ที่ มท. 0212.1 / ว. 482",
        " เลขที่ ม.ท.0212. 1/ว 482.",
        "มท \uff10\uff12\uff11\uff12\uff0e\uff11\uff0fว \uff14\uff18\uff12",
        "\ufeffที่\u200b มท\u00a00212.1\u2215ว\u202a482\u202c",
        "มท 0212..1//ว 482",
    ],
)
def test_spellings_of_one_number_are_the_same(spelling):
    assert is_same_letter_number("มท 0212.1/ว 482", spelling)


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("ลป 0023.11/5", "ลป 00231.1/5"),
        ("ลป 0023.1/5", "ลป 00231/5"),
        ("นร 0716/4821", "นร 07164/821"),
        ("นร 0716/4821", "นร 0716/ว 4821"),
        ("นร 0716/4821", "มท 0716/4821"),
        ("นร 0716/48-21", "นร 0716/4821"),
        ("ลป 0023.01/5", "ลป 0023.1/5"),
        ("นร 0716/4820", "นร 0716/482"),
        ("นร 0716/4801", "นร 0716/481"),
        ("นร 0716/4821 (2)", "นร 0716/48212"),
        ("นร 0716/4821 (2570)", "นร 0716/4821"),
        ("ลป 0017 ก/12", "ลป 0017/ก 12"),
        ("ตช 0016(ลว.1)/12", "ตช 0016(ลว.1)/13"),
        ("นร 0716/ลว 12 ก", "นร 0716/ลว 13 ก"),
        ("ลว 0017/12", "ลว 0017/13"),
        ("-", "--"),
        ("", ""),
        ("ที่", "."),
    ],
)
def test_different_numbers_stay_different(first, second):
    assert not is_same_letter_number(first, second)


@pytest.mark.parametrize(
    "spelling",
    [
        "นร 716/4821",
        "นร 0716/04821",
        "ด่วนที่สุด ที่ นร 0716/4821",
        "หนังสือ นร 0716/4821",
        "เลขที่หนังสือ: นร 0716/4821",
        "ที่ ที่ นร 0716/4821",
        "ท\u0e48\u0e35 นร 0716/4821",
        "นร 0716/4821 ลงวันที่ 20 ต.ค. 2569",
        "นร 0716/4821 ลงวันที่ ๒๐ ตุลาคม พ.ศ. ๒๕๖๙",
        "นร 0716/4821 (ลว. 20/10/2569)",
        "นร 0716/4821, ลว 20 ต.ค. 69",
        "นร 0716/4821 ลว.",
        "นร-0716/4821",
        "นร/0716/4821",
        "นร 0716/4821/",
        "นร 0716/4821,",
        "(ที่ นร 0716/4821)",
        "[นร (0716)/4821]",
        "น\u034fร\u3164 07\ufe0f16/48\u280021\U000e0100",
    ],
)
def test_labels_dates_zeros_and_punctuation_leave_the_key_unchanged(spelling):
    assert letter_number_key(spelling) == "นร716/4821"


@pytest.mark.parametrize(("text", "is_blank"), [("-", False), ("ไม่มีเลขที่", False), ("ที่", True), ("\u3164", True)])
def test_a_text_without_a_digit_has_no_key(text, is_blank):
    assert (letter_number_key(text), is_blank_letter_number(text)) == ("", is_blank)


@pytest.mark.parametrize(
    ("first", "second", "second_date", "is_same"),
    [
        ("นร 0716/4821", "นร 716/4821", dt.date(2026, 1, 5), True),
        ("นร 0716/4821", "นร 716/4821", dt.date(2027, 1, 5), True),
        ("นร 0716/4821 ลว. 20 ต.ค. 69", "นร 0716/4821 ลว. 20 ต.ค. 70", dt.date(2027, 10, 20), False),
        ("-", "-", dt.date(2026, 10, 20), True),
        ("-", "-", dt.date(2026, 10, 21), False),
    ],
)
def test_dates_tell_letters_with_one_number_apart(first, second, second_date, is_same):
    assert is_same_letter(first, dt.date(2026, 10, 20), second, second_date) is is_same
