"""Full and abbreviated Thai titles are recognised, and similar prefixes remain part of the name."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.names.name_titles import split_title


@pytest.mark.parametrize(
    ("typed", "title", "name"),
    [
        ("นายสมมติ ใจดี", "นาย", "สมมติ ใจดี"),
        ("น.ส. สมมติ", "นางสาว", "สมมติ"),
        ("น.ส สมมติ", "นางสาว", "สมมติ"),
        ("ว่าที่ ร.ต.สมมติ", "ว่าที่ร้อยตรี", "สมมติ"),
        ("ว่าที่ร.ต.หญิง สมมติ", "ว่าที่ร้อยตรีหญิง", "สมมติ"),
        ("ดร.สมมติ", "ดร.", "สมมติ"),
        ("ผศ.ดร.สมมติ", "ผู้ช่วยศาสตราจารย์ ดร.", "สมมติ"),
        ("พ.ต.อ.สมมติ", "พันตำรวจเอก", "สมมติ"),
        ("พ.ต.สมมติ", "พันตรี", "สมมติ"),
        ("พล.ต.ต.สมมติ", "พลตำรวจตรี", "สมมติ"),
        ("จ.ส.อ.สมมติ", "จ่าสิบเอก", "สมมติ"),
        ("ม.ล.สมมติ", "หม่อมหลวง", "สมมติ"),
        ("นพ.นพดล", "นายแพทย์", "นพดล"),
        ("นางสาวิตรี ใจดี", "นาง", "สาวิตรี ใจดี"),
        ("นางหญิง ใจดี", "นาง", "หญิง ใจดี"),
        ("นายิกา ใจดี", None, "นายิกา ใจดี"),
        ("นพดล ใจดี", None, "นพดล ใจดี"),
        ("สอน ใจดี", None, "สอน ใจดี"),
        ("นาย", None, "นาย"),
    ],
)
def test_a_title_is_known_by_its_forms(typed: str, title: str | None, name: str) -> None:
    assert split_title(typed) == (title, name)
