"""All spellings of a letter number compare as equal, and different numbers never do."""

import pytest

from workflows.core.letter_numbers import is_same_letter_number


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
        ("", ""),
        ("ที่", "."),
    ],
)
def test_different_numbers_stay_different(first, second):
    assert not is_same_letter_number(first, second)
