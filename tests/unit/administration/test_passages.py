"""A search tells a person from somebody with a similar name, and looks only at the strings of stored JSON."""

from __future__ import annotations

import json

import pytest

from saanphaen.web.administration.privacy.mentions import texts_in
from saanphaen.web.administration.privacy.passages import PassageFinder
from saanphaen.web.administration.privacy.person import named_subject

DOCTOR = named_subject("นายแพทย์ ธีระ หมอคำ", other_names=["teera@nan.example"])
OTHERS = [("นายธีระ หมอคำ ณ น่าน", "a colleague"), ("นายธีระ หมอคำดี", "another")]


@pytest.mark.parametrize(
    ("text", "match", "verdict"),
    [
        ("ถาม นพ.ธีระ หมอคำ ก่อน", "นพ.ธีระ หมอคำ", "certain"),
        ("เรียนนายแพทย์ธีระ  หมอคํา", "นายแพทย์ธีระ  หมอคํา", "certain"),
        ("ถามคุณธีระ หมอคำ", "ธีระ หมอคำ", "certain"),
        ("ประกาศ ธีระ หมอคำ", "ธีระ หมอคำ", "certain"),
        ("(Teera@Nan.example)", "Teera@Nan.example", "certain"),
        ("ธีระ หมอคำเสนอ", "ธีระ หมอคำ", "doubtful"),
        ("นายสุธีระ หมอคำ", "ธีระ หมอคำ", "doubtful"),
        ("นางธีระ หมอคำ", "นางธีระ หมอคำ", "doubtful"),
        ("ถาม ธีระ หมอคำ ณ น่าน", "ธีระ หมอคำ", "doubtful"),
        ("ถาม ธีระ หมอคำ ณ ลำปาง", "ธีระ หมอคำ", "doubtful"),
        ("นายธีระ หมอคำดี", "นายธีระ หมอคำ", "another's"),
        ("su.teera@nan.example", "su.teera@nan.example", "another's"),
    ],
)
def test_a_match_is_certain_only_if_it_can_mean_nobody_else(text: str, match: str, verdict: str) -> None:
    (passage,) = PassageFinder(DOCTOR, OTHERS).find(text)

    found = "certain" if passage.is_certain else "doubtful" if passage.is_doubtful else "another's"
    assert (passage.text, found) == (match, verdict)


@pytest.mark.parametrize("name", ["false", "state", "12345", 'สมชาย "ชาย"'])
def test_only_texts_are_searched(name: str) -> None:
    document = json.dumps({"state": [False, 12345, name]}, ensure_ascii=False)

    (found,) = texts_in(document, PassageFinder(named_subject(name), ()))

    assert found.spans == ((document.rindex(", ") + 2, len(document) - 2),)


def test_a_name_is_found_across_two_cells_of_a_sheet() -> None:
    sheet = json.dumps([["นพ.", "ธีระ", "หมอคำ"], ["นาย", "ธีระ", "อื่น"]])

    (found,) = texts_in(sheet, PassageFinder(DOCTOR, ()))

    assert [json.loads(sheet[start:end]) for start, end in found.spans] == ["ธีระ", "หมอคำ"]


def test_namesakes_in_one_list_and_addresses_of_one_length_are_decided_separately() -> None:
    addresses = ["aaa@nan.example", "bbb@nan.example"]
    finder = PassageFinder(DOCTOR, [("นายธีระ หมอคำ", "a namesake")], possible_addresses=addresses)
    sheet = json.dumps([["ธีระ หมอคำ", address, "เกษตร", "น่าน"] for address in addresses])

    assert len({found.passages[0].key for found in texts_in(sheet, finder, "import_file/1")}) == 4
