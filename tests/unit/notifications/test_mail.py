"""Encoded Thai email subjects keep every character and space."""

from __future__ import annotations

import email
from email.policy import default

import pytest

from saanphaen.web.core.outbound.smtp import compose_email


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


def test_a_long_url_in_a_header_is_not_encoded() -> None:
    """RFC 2369, 2: the URL stands in angle brackets, without white space."""
    link = f"<https://{'plans.' * 12}example.go.th/notifications/settings>"
    addresses = {"sender": "plans@example.go.th", "receivers": ["a@example.go.th"]}

    sent = compose_email(**addresses, subject="a", text="x", headers={"List-Unsubscribe": link}).as_bytes()

    assert f"\r\nList-Unsubscribe: {link}\r\n".encode() in sent
