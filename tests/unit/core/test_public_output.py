"""Public output masks titled full names and contact details, and leaves official text unchanged."""

import pytest
from geothai import districts, provinces, subdistricts

from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, PUBLIC, PUBLIC_OUTPUT

OFFICIAL_TEXTS = (
    "โครงการเฉลิมพระเกียรติสมเด็จพระนางเจ้าสุทิดา พัชรสุธาพิมลลักษณ พระบรมราชินี",
    "สมเด็จพระนางเจ้าฯ พระบรมราชินี",
    "โครงการเพาะเลี้ยงหอยนางรมแปลงใหญ่ ระยะที่ 2",
    "อำเภอเดิมบางนางบวช สุพรรณบุรี",
    "ประชากร วัยแรงงาน อายุ 15 - 59 ปี",
    "ชื่อ: ถนนสายหลัก",
    "ขุนน้ำนางนอน เชียงราย",
    "พระนางจามเทวี ลำพูน",
    "หาดนางทอง เขาหลัก",
    "นายด่านศุลกากรแม่สาย",
    "นายด่านศุลกากรแม่สาย เชียงราย",
    "นายอำเภอเมือง ลำปาง",
    "นายกเทศมนตรี ตำบลปัว",
    "ตำบลนางแล อำเภอเมืองเชียงราย",
    "นายสมชาย ใจดี ผู้ว่าราชการจังหวัดลำปาง",
    "(นางสาวสมศรี ณ ลำปาง) รองผู้ว่าราชการจังหวัด",
    "นายสมชาย ใจดี ตำแหน่ง นายอำเภอปัว",
    "ตำรวจ 20 นาย ลงพื้นที่ ตรวจสอบ",
    "นาย นาง นางสาว",
    "นางแล",
    "นางลือ",
    "นางบวช",
    "นางตะเคียน",
    "somchai@example.com",
    "https://www.youtube.com/@chiangmaiprovince",
    "ระบบไลน์ Application",
    "ก่อสร้างป้ายประชาสัมพันธ์ @NONGBUALAMPHU",
    "อบรม MS Office Excel",
)


@pytest.mark.parametrize("text", OFFICIAL_TEXTS)
def test_official_text_is_unchanged(text):
    assert PUBLIC_OUTPUT.mask(text) == text


@pytest.mark.parametrize("before", ["", "แปลงของ", "ภาพ ", "ผู้รับผิดชอบ", "1. "])
@pytest.mark.parametrize(
    "name",
    [
        "นายสมมติ ทดลองดี",
        "นาย สมชาย ใจดี",
        "นายกมล ใจดี",
        "นางแก้ว ใจดี",
        "นางสาวิตรี ณ ลำปาง",
        "น.ส.ทดสอบ นามแฝง",
        "ด.ญ.ทดสอบ นามแฝง",
        "ผศ.ดร.สมชาย ใจดี",
        "พ.ต.อ.สมชาย ใจดี",
        "Mr. John Smith",
    ],
)
def test_a_titled_full_name_is_masked(before, name):
    assert PUBLIC_OUTPUT.mask(f"{before}{name} เกษตรกรจังหวัดน่าน") == f"{before}{NAME_PLACEHOLDER} เกษตรกรจังหวัดน่าน"


@pytest.mark.parametrize(
    "text", ["somchai@gmail.com", "somchai@example.com.au", "Line ID somchai", "ไลน์: somchai", "ไลน์ somchai99"]
)
def test_contact_details_are_masked(text):
    assert "somchai" not in PUBLIC_OUTPUT.mask(text)


def test_opinions_keep_the_broader_rules():
    assert PUBLIC.mask("ผมชื่อ สมชาย") == f"ผมชื่อ {NAME_PLACEHOLDER}"


def test_no_district_or_subdistrict_is_masked():
    texts = []
    for province in provinces():
        for district in districts(province.code):
            texts.append(f"{district.name_th} {province.name_th}")
            texts += [f"{one.name_th} {district.name_th}" for one in subdistricts(district.code)]
    assert [one for one in texts if PUBLIC_OUTPUT.mask(one) != one] == []
