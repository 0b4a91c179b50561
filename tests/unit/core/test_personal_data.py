"""All audiences agree on what is a phone or ID number, and leave amounts, dates and codes alone."""

import pytest

from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER, PLAN_TEXT, PUBLIC, STAFF
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.plans.access.partner_masking import PartnerMask

MASKS = (PUBLIC.mask, STAFF.mask, PLAN_TEXT.mask, PartnerMask(["นายสมชาย ใจดี"]).mask_text)
PHONES = (
    "(053) 123-456",
    "(053)123456",
    "0-5312-3456",
    "0 5312 3456",
    "053.123.456",
    "(02) 123 4567",
    "053-123456-7",
    "0812345678",
    "08 1234 5678",
    "081.234.5678",
    "081 - 234 - 5678",
    "081–234–5678",
    "081\u200b2345678",
    "+66 81 234 5678",
    "+66 (0) 81 234 5678",
    "(+66) 81-234-5678",
    "+66 (53) 123 456",
    "0066812345678",
    "66812345678",
    "๐๘๑-๒๓๔-๕๖๗๘",
    "(๐๕๓) ๑๒๓-๔๕๖",
    "+๖๖ ๘๑ ๒๓๔ ๕๖๗๘",
    "081\u00a0234\u00a05678",
)
IDS = (
    "1101700203450",
    "1-1017-00203-45-0",
    "1 1017 00203 45 0",
    "1.1017.00203.45.0",
    "1 - 1017 - 00203 - 45 - 0",
    "๑-๑๐๑๗-๐๐๒๐๓-๔๕-๐",
    "110 170 020 3450",
    "1-1017-00203-45-9",
)
OTHERS = (
    "1,053,123,456 บาท",
    "66250000.00",
    "6621234567",
    "1101700203450 บาท",
    "5,000,000-6,000,000",
    "05/12/2569 9 น.",
    "02-03-2569 10:00",
    "08.30-16.30 2 วัน",
    "2566-2570",
    "2566 2567 2568 1",
    "0.25 0.30 0.35",
    "0.812345678",
    "18.0812345678, 99.023456789",
    "ลป 0017.2/1234",
    "70-02-001-0001",
    "67019123456",
    "15002380001003210001",
    "23017.95275964",
    "1921.3191948799999",
    "12/05/2569 123",
    "รหัสโครงการ 1101700203450",
    "รหัสงบประมาณ 0812345678",
    "ทรุดโทรม ปี 2566-2570 5 แห่ง",
)


@pytest.mark.parametrize("number", [*PHONES, *IDS])
def test_every_audience_gets_the_whole_number_masked(number):
    text = f"ติดต่อ{number} ได้"

    assert {mask(text) for mask in MASKS} == {f"ติดต่อ{NUMBER_PLACEHOLDER} ได้"}
    assert find_personal_number(text)[0] == ("phone" if number in PHONES else "id_number")


@pytest.mark.parametrize("text", OTHERS)
def test_amounts_dates_and_codes_stay(text):
    assert {mask(text) for mask in MASKS} == {text}
    assert find_personal_number(text) is None


@pytest.mark.parametrize("separator", [",", "/", " ", "-", ", ", "\n"])
@pytest.mark.parametrize("number", ["0812345678", "081-234-5678", "053 123 456", "08-1234-5678", "1101700203450"])
def test_each_number_of_a_list_is_masked(number, separator):
    assert not any(map(str.isdigit, STAFF.mask(separator.join([number] * 3))))


@pytest.mark.parametrize("text", ["1101700203459", "เลขบัญชี 123-4-56789-0", "passport AA1234567", "บัตร 110170020345"])
def test_opinions_also_lose_mistyped_and_labelled_numbers(text):
    assert not any(map(str.isdigit, STAFF.mask(text)))


def test_thirteen_digits_without_a_check_digit_are_a_code_in_a_plan():
    assert PLAN_TEXT.mask("1101700203459") == "1101700203459"


@pytest.mark.parametrize("after", [" ล้านนา", " บาทหลวง", ",123 หมู่ 4", ",123/4"])
@pytest.mark.parametrize("number", ["0812345678", "053-123-456", "1101700203450", "1-1017-00203-45-0"])
def test_a_following_word_or_house_number_does_not_make_an_amount(number, after):
    assert STAFF.mask(number + after) == NUMBER_PLACEHOLDER + after
