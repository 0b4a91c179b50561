"""Tells the link or password of an online meeting from ordinary text."""

import pytest

from saanphaen.workflows.participation.opinions.online_access import has_online_access_details


@pytest.mark.parametrize(
    "text",
    [
        "เลขที่ถูกคือ ลป 0017.2/ว 123",
        "ที่ ลป ๐๐๑๗.๒/ว ๑๒๓",
        "ที่ อว 0604.2.1.3/45 และ อว 64.2.1.3/ว 45",
        "มติ ก.บ.จ./ก.บ.ก. และ ก.บ.จ/ก.บ.ก ครั้งที่ 1/2570",
        "วันที่ 5 ม.ค./6 ม.ค. หรือ 5.1.2570/6.1.2570",
        "เวลา 09.30/13.30 น. (9 a.m./1 p.m.)",
        "ค่าพาหนะ 4.50/กม.",
        "อ.เมือง/จ.ลำปาง รหัสไปรษณีย์ 52000",
    ],
)
def test_ordinary_text_has_no_access_details(text):
    assert not has_online_access_details(text)


@pytest.mark.parametrize(
    "text",
    [
        "https://meet.example",
        "ลป 0017.2/ว 123 เข้าที่zoom.us/j/123",
        "MEET.GOOGLE.COM/abc-defg-hij",
        "bit.ly/ประชุม",
        "meet.example.go.th:8443/room",
        "ประชุม.ลำปาง.ไทย/ห้อง1",
        "ห้อง203.0.113.5/123",
        "203.0.113.5/วาระ",
        "๒๐๓.๐.๑๑๓.๕/x",
        "vc.server01/room",
        "ประชุม.คอม/x",
        "Zoom ID 812 345 6789",
        "PIN 1234",
        "Meeting ID 123 456",
        "Passcode QRSTU",
        "รหัสผ่าน 1234",
        "รหัส ๑๒๓๔",
    ],
)
def test_links_and_passwords_are_recognised(text):
    assert has_online_access_details(text)
