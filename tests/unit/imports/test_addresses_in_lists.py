"""Email addresses are extracted from cells, and no part of a mistyped address is accepted."""

import pytest

from saanphaen.workflows.core.typed_values.email_lists import find_addresses


@pytest.mark.parametrize(
    "typed",
    [
        "rattana@pao.example,go.th",
        "rattana@moi.go,th",
        "rattana@moi.go th",
        "rattana@moi.go;th",
        "rattana@pao.example go.th",
        "rattana,k@moi.go.th",
        "rattanaใk@moi.go.th",
        "rattana@moi.goใth",
        "a@moi.go.th, online@gmail",
    ],
)
def test_no_part_of_a_mistyped_address_is_taken(typed):
    assert find_addresses(typed) == []


@pytest.mark.parametrize(
    ("typed", "addresses"),
    [
        ("a@moi.go.th,b@moi.go.th", ["a@moi.go.th", "b@moi.go.th"]),
        ("a@moi.go.th; thana@moi.go.th", ["a@moi.go.th", "thana@moi.go.th"]),
        ("a@moi.go.th, th.b@moi.go.th", ["a@moi.go.th", "th.b@moi.go.th"]),
        ("Rattana K. <a@moi.go.th>", ["a@moi.go.th"]),
        ("อีเมลa@moi.go.th (ส่วนตัว)", ["a@moi.go.th"]),
        ("a@moi.go.th,081-234-5678", ["a@moi.go.th"]),
        ("a@x.go.th LINE@lampang", ["a@x.go.th"]),
        ("a@x.go.th, line@abc_1", ["a@x.go.th"]),
        ("a@x.go.th, b@สานแผน.ไทย", ["a@x.go.th", "b@สานแผน.ไทย"]),
        ("a@moi.go. th", ["a@moi.go.th"]),
        ("a@moi.\ngo.th", ["a@moi.go.th"]),
    ],
)
def test_addresses_are_found_among_other_words(typed, addresses):
    assert find_addresses(typed) == addresses
