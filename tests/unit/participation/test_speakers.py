"""Personal names and numbers are masked in texts for partners, while offices and amounts are kept."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, NUMBER_PLACEHOLDER
from saanphaen.workflows.plans.access.partner_masking import PartnerMask

ON_RECORD: tuple[str, ...] = (
    "นายอินทร์ ดอยงาม (ผู้ใหญ่บ้าน)",
    "ผู้แทนชุมชน น.ส.พร ใจกล้า",
    "สมชาย",
    "สำนักงานสมมติ",
    "ประชาชน",
    "-",
    "",
)
ON_RECORD += ("ผู้ใหญ่สมพร แก้วใส (บ้านโนน)", "นายบุญมี กล้าพูด", "ผู้ใหญ่บ้านหมู่ 3", "กำนันตำบลโนน")


@pytest.mark.parametrize(
    ("typed", "read"),
    [
        ("ตามที่นายอินทร์ ดอยงามเสนอ\nโทร 089-555-0202", "ตามที่Nเสนอ\nโทร #"),
        ("ลุงอินทร์และอินทร์  ดอยงาม", "NและN"),
        ("นางสาวพร ใจกล้า, น.ส.พร กับคุณสมชาย", "N, N กับN"),
        ("นายสมพร แก้วใส, สมพร แก้วใส, ผู้ใหญ่สมพรย้ำ ผู้ใหญ่บ้านสมพร พ่อบุญมี คุณหมอบุญมี", "N, N, Nย้ำ N N N"),
        ("๐๘๙๕๕๕๐๒๐๒ และ 1-1017-00203-45-0 งบ ๕ ล้าน", "# และ # งบ ๕ ล้าน"),
    ],
)
def test_persons_are_left_out_however_they_are_addressed(typed: str, read: str) -> None:
    assert PartnerMask(ON_RECORD).mask_text(typed) == read.replace("N", NAME_PLACEHOLDER).replace(
        "#", NUMBER_PLACEHOLDER
    )


def test_offices_amounts_and_words_that_hold_a_short_name_stay() -> None:
    text = "ประชาชนและผู้ใหญ่บ้านพร้อมให้สำนักงานสมมติใช้ 250,000,000 บาท ที่บ้านโนน หมู่ 3 ตำบลโนน"

    assert (PartnerMask(ON_RECORD).mask_text(text), PartnerMask(ON_RECORD).find_personal_data(text)) == (text, [])


def test_an_answer_that_has_lapsed_is_veiled_like_one_that_stands() -> None:
    shown = {"proof": "นายบุญมี", "sent_back": (2, "นายบุญมี")}

    assert PartnerMask(ON_RECORD).mask_view(shown) == {"proof": NAME_PLACEHOLDER, "sent_back": (2, NAME_PLACEHOLDER)}
