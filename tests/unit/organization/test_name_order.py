"""The name sort key gives Thai dictionary order on every database and ignores titles."""

from __future__ import annotations

import re

from hypothesis import given
from hypothesis import strategies as st

from saanphaen.workflows.core.names.name_order import name_order

SORTED = (
    "Mr. John Smith",
    "นายกล้า ดี",
    "นางกอบ ดี",
    "ว่าที่ร้อยตรี กา ก",
    "นายก่า ก",
    "นายกา ข",
    "นางสาวกานดา ใจดี",
    "นายเกษม สมมติ",
    "พ.ต.อ.แก้ว สมมติ",
    "นายเขียว ดี",
    "นายพงศ์ ก",
    "นางพงษ์ ก",
    "นางสาวไพลิน ก",
    "นายสม ชาย",
    "นายสมชาย แสงทอง",
    "นางอรทัย วงศ์เรือน",
)


def test_names_stand_as_in_a_dictionary_without_their_titles() -> None:
    mixed = [*SORTED[1::2], *SORTED[::2]]

    assert sorted(mixed, key=name_order) == list(SORTED)


@given(st.text())
def test_a_key_has_only_signs_that_every_database_sorts_alike(name: str) -> None:
    assert re.fullmatch("[0-9a-f]{2,1000}", name_order(name * 50))
