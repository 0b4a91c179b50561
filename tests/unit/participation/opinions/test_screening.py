"""Opinion screening marks and masks personal data, and leaves ordinary text unchanged."""

import pytest

from saanphaen.workflows.core.personal_data.masking import PUBLIC, SCREENING


@pytest.mark.parametrize(
    ("code", "written"),
    [
        *(
            ("phone", f"ถาม|{one}|นะ")
            for one in (
                "0800000001",
                "๐๘๐-๐๐๐-๐๐๐๑",
                "０８００００００01",
                "080 – 000 – 0001",
                "0 8 0 0 0 0 0 0 0 1",
                "(054) 000 001",
                "+66 (0)80 000 0001",
                "080/000/0001",
                "o8o-ooo-ooo1",
                "ศูนย์แปดศูนย์ ศูนย์ศูนย์ศูนย์ หนึ่งสองสามสี่",
            )
        ),
        ("phone", "(|080-000-0001|)"),
        ("id_number", "เลข |1 - 9999 - 00000 - 00 - 1| ค่ะ"),
        ("email", "ส่งมาที่|som.chai@example.co.th|ได้"),
        ("link", "ดู |https://example.org/ฝาย?a=1| ด้วย"),
        ("line_id", "ไลน์ไอดี: |somchai_01| ครับ"),
        ("plate", "รถ |1กข 2345| จอดขวาง"),
        ("plate", "รถทะเบียน|ผก ๘๘| ลำปาง"),
        ("address", "อยู่บ้านเลขที่ |12/3| หมู่ 4"),
        ("name", "ที่ดินของ|นายมานะ ใจดี| ขวางทางน้ำ"),
        ("name", "ผมชื่อ|มานะ|ครับ ขอถนน"),
        ("name", "ติดต่อ|ป้ามาลี| ได้เลย"),
        ("threat", "ถ้าไม่ทำ|จะไปเผาศาลากลาง|"),
    ],
)
def test_it_is_marked_where_it_stands(code, written):
    text, marked = written.replace("|", ""), written.split("|")[1]
    assert [one for one in SCREENING.split_by_data_kind(text) if one[1]] == [(marked, code)]
    assert "".join(piece for piece, _code in SCREENING.split_by_data_kind(text)) == text
    assert SCREENING.kinds_in(text) == [code]
    assert SCREENING.kinds_in(PUBLIC.mask(text)) == (["threat"] if code == "threat" else [])


def test_invisible_signs_hide_no_number():
    assert PUBLIC.mask("โทร 080\u200b000\u200b0001 หรือ 054000001") == "โทร [ไม่แสดงหมายเลข] หรือ [ไม่แสดงหมายเลข]"


@pytest.mark.parametrize(
    "text",
    [
        "งบ 1,080,000,000 บาท ปี 2571-2575 พ.ศ. 2571 งบ 500 ล้าน",
        "ประชุม 05/11/2569 09.00 น. เปิด 08.30-16.30 15 วัน ครั้งที่ 3/2569 หมู่ 4",
        "นายอำเภอ และนายก อบต. ตำบลนายายอาม ต.ลุงเขว้า อ.นางรอง ควรมีทนายความ",
        "คุณภาพน้ำแย่ ป้ายบอกทางหาย ขอบคุณมาก คุณครูไม่พอ",
        "ทางหลวง ทล 1035 กม. 12 ถนน ลป.3012 ฝุ่น PM2.5 พิกัด 18.288, 99.490",
        "ยาจะฆ่าแมลง ชาวบ้านจะเผาตอซัง ขายออนไลน์ Shopee โทร 1669",
        "ลงทะเบียน 300 คน บ้านที่อยู่ 200 เมตรจากสํานักงาน",
    ],
)
def test_ordinary_words_stay_as_they_are(text):
    assert (SCREENING.kinds_in(text), PUBLIC.mask(text)) == ([], text)
