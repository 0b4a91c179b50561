"""Encoded Thai email subjects keep every character and space."""

from __future__ import annotations

import email
from email.policy import default

import pytest

from web.core.outbound.smtp import compose_email


@pytest.mark.parametrize(
    "subject",
    [
        "“ปิดรับข้อมูล” เกินกำหนด 22 วันทำการ ครบกำหนดเมื่อวันศุกร์ที่ 20 พฤศจิกายน 2569",
        "“ส่งข้อมูลให้กลุ่มจังหวัด” เกินกำหนด 13 วันทำการ ครบกำหนดเมื่อวันพฤหัสบดีที่ 3 ธันวาคม 2569",
        " ".join(["พ.ศ. 2569 Plan A"] * 20),
        "This morning: 3 to know",
    ],
)
def test_a_subject_arrives_with_all_its_spaces(subject: str) -> None:
    sent = compose_email(
        sender="plans@example.go.th", receivers=["a@example.go.th"], subject=subject, text="x"
    ).as_bytes()

    assert email.message_from_bytes(sent, policy=default)["Subject"] == subject
    assert sent.isascii()
    assert max(map(len, sent.splitlines())) <= 78, "as long as lines of a header should be"
