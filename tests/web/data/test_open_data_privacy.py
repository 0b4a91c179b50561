"""Open data has no rows about individuals, and no column reveals a count that another column hides."""

import csv
import io
from decimal import Decimal

import pytest

from saanphaen.workflows.data.decisions import SERIES_ENTRY
from saanphaen.workflows.data.releases.errors import RowsAreIndividuals
from saanphaen.workflows.data.releases.suppression import are_individuals, citizen_numbers_among
from tests.support.command import Command
from tests.support.data.open_data import EMAIL, fetch, fields_of, release
from tests.support.data.statistics import imported
from tests.support.organization.demo_people import PLANNER
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.plans.writing_pages import record
from tests.support.product import Product

PATIENTS = "ปี,ผู้ป่วยทั้งหมด (คน),ผู้ป่วยชาย (คน),ผู้ป่วยหญิง (คน)\n2566,43,40,3\n2567,52,45,7\n"
WITH_OTHERS = (
    "ปี,ผู้ป่วยทั้งหมด (คน),ผู้ป่วยชาย (คน),ผู้ป่วยหญิง (คน),ประชากร (คน),สัดส่วนผู้ป่วยหญิง (ร้อยละ)\n"
    "2566,43,40,3,900,6.98\n2567,52,45,7,910,13.46\n"
)


@pytest.fixture
def product(database_url, tmp_path):
    product = Product(database_url, tmp_path)
    yield product
    product.close()


def previewed(owner, measure_id):
    url = f"/data/measures/{measure_id}/release"
    return owner.post(url, fields_of(owner.get(url)) | {"v:contact_email": EMAIL, "v:default_source": "สำนักงานสมมติ"})


def public_numbers(product, measure_id):
    text = fetch(product, f"/p/data/{measure_id}.csv").data.decode("utf-8-sig")
    return [row["value"] for row in csv.DictReader(io.StringIO(text))]


@pytest.mark.parametrize(
    ("heading", "labels", "expected"),
    [
        ("ผู้รับ", ["นายสมมติ ทดลองดี"], True),
        ("", ["1. น.ส.ทดสอบ นามแฝง (หมู่ 3)", "รวม"], True),
        ("", ["เด็กหญิงทดสอบ นามแฝง"], True),
        ("ผู้รับ", ["นายสมมติ ทดลองดี", "นางสมมุติ ตัวอย่างงาม", "นางสาวทดสอบ นามแฝง"], True),
        ("ชื่อผู้รับเงิน", ["สมมติ ทดลองดี", "ทดสอบ นามแฝง"], True),
        ("ชื่อผู้ป่วย", ["สมมติ"], True),
        ("ชื่อผู้รับจ้าง", ["บริษัท สมมติ จำกัด"], False),
        ("", ["นายสมมติ", "นางทดสอบ"], False),
        ("ผู้รับ", ["สมมติ ทดลองดี", "ทดสอบ นามแฝง"], False),
        ("แปลง", ["นายสมมติ ทดลองดี", "แปลงสาธิต", "แปลงทดลอง"], False),
        ("", ["ทันตแพทย์ต่อประชากร รายอำเภอ"], False),
        ("", ["เภสัชกรต่อประชากร รายปี"], False),
        ("", ["เด็กชายแรกเกิด น้ำหนักน้อย"], False),
        ("", ["ทันตแพทย์ เภสัชกร พยาบาล"], False),
        ("", ["ศ.พัฒนาเด็กเล็ก สันทราย"], False),
        ("", ["นางแล เมืองเชียงราย"], False),
        ("ชนิดเห็ด", ["นางรม", "นางนวล", "หอม"], False),
        ("name", ["Chiang Mai", "Chiang Rai", "Nan"], False),
        ("ผู้เยี่ยมเยือน", ["นักท่องเที่ยว ชาวไทย", "นักท่องเที่ยว ต่างชาติ"], False),
        ("นักเรียน", ["มัธยมศึกษา ตอนต้น", "มัธยมศึกษา ตอนปลาย", "ประถมศึกษา"], False),
        ("ชื่อ-สกุล", ["สมมติ"], True),
        ("กลุ่ม", ["เด็กชายวัยเรียน", "เด็กหญิง อายุ 0-5 ปี", "นายจ้าง", "นายจ้าง ภาคเอกชน"], False),
        ("ตำแหน่ง", ["นายแพทย์ชำนาญการ พิเศษ", "เภสัชกร", "นายช่าง โยธา"], False),
        ("ผู้รับ", ["ผู้สูงอายุ ติดเตียง", "คนพิการ"], False),
        ("", ["นางแล", "แม่ข้าวต้ม", "นางรอง บุรีรัมย์"], False),
        ("ชื่อพืช", ["ข้าวเจ้า นาปี", "ข้าวเหนียว นาปรัง"], False),
    ],
)
def test_people_are_told_from_groups_and_places(heading, labels, expected):
    assert are_individuals(heading, labels) is expected


@pytest.mark.both_databases
def test_a_table_of_named_people_is_refused(product):
    planner = product.browser(PLANNER)
    imported(planner, "ปี,ผู้รับ,เงินช่วยเหลือ (บาท)\n2567,นายสมมติ ทดลองดี,12000\n2567,นางสาวทดสอบ นามแฝง,9000\n")
    refused = previewed(planner, 1)
    assert (refused.status_code, "รายบุคคล" in refused.text) == (422, True)
    with pytest.raises(RowsAreIndividuals):
        release(product)


@pytest.mark.parametrize(
    ("numbers", "unit", "expected"),
    [
        (["1234567890121", "1234567890122", "1234567890123", "500"], "ราย", ["1234567890121"]),
        (["1234567890121", "500"], "บาท", ["1234567890121"]),
        (["1234567890121", "1234567890122", "1234567890123"], "บาท", []),
        (["950123456789", "990123456789", "1234567890121"], "บาท", []),
        (["1034002000000"], "บาท", []),
        (["1234567890121.5", "123456789012"], "ราย", []),
    ],
)
def test_citizen_numbers_are_told_from_amounts(numbers, unit, expected):
    assert citizen_numbers_among(map(Decimal, numbers), unit) == set(map(Decimal, expected))


def test_a_value_that_is_a_citizen_number_is_hidden(product):
    record(product, {"2023": 12000, "2024": 1234567890121})
    release(product)
    assert public_numbers(product, 1) == ["12000", ""]


@pytest.mark.both_databases
def test_labels_and_descriptions_that_resemble_names_are_released_unchanged(product):
    labels = ("นางแล", "นางลือ", "นางบวช", "นางตะเคียน")
    name = "เด็กชายแรกเกิด น้ำหนักน้อย"
    imported(product.browser(PLANNER), f"ปี,กลุ่ม,{name} (คน)\n" + "".join(f"2567,{one},50\n" for one in labels))
    release(product)
    text = fetch(product, "/p/data/1.csv").text
    assert [one for one in labels if one not in text] == []
    assert "ไม่แสดงชื่อ" not in text + fetch(product, "/p/data/1").text


@pytest.mark.parametrize("order", [(1, 2, 3, 4, 5), (5, 4, 3, 2, 1)])
def test_a_hidden_count_does_not_follow_from_other_columns(product, order):
    imported(product.browser(PLANNER), WITH_OTHERS)
    for measure_id in order:
        release(product, measure_id)
    numbers = [public_numbers(product, measure_id) for measure_id in sorted(order)]
    assert numbers == [["43", "52"], ["", "45"], ["", "7"], ["900", "910"], ["", "13.46"]]


def test_the_preview_names_a_public_column_that_reveals_a_count(product):
    planner = product.browser(PLANNER)
    imported(planner, PATIENTS)
    release(product, 2, hide_small=False)
    (warning,) = texts_at_xpath(previewed(planner, 3), "//*[@data-revealed]")
    assert "ผู้ป่วยชาย" in warning
    release(product, 3)
    release(product, 2, hide_small=False)
    assert public_numbers(product, 2) == ["", "45"]


def test_an_undo_withdraws_what_the_import_made_public(product):
    planner = product.browser(PLANNER)
    imported(planner, "ปี,ผลผลิตข้าว (ตัน)\n2566,100\n2567,110\n")
    url = imported(planner, PATIENTS)
    release(product, 1)
    assert not texts_at_xpath(planner.get(f"{url}/undo"), "//*[@data-dependent]")
    release(product, 2)
    (named,) = texts_at_xpath(planner.get(f"{url}/undo"), "//*[@data-dependent]")
    assert "ผู้ป่วยทั้งหมด" in named
    assert [planner.post(f"{url}/undo", {"reason": "ผิดไฟล์"}).status_code for _click in range(2)] == [303, 303]
    assert [fetch(product, f"/p/data/{number}.csv").status_code for number in (1, 2)] == [200, 404]


def test_the_command_names_the_release_that_goes_with_an_import(product, database_url, tmp_path):
    imported(product.browser(PLANNER), "ปี,ผลผลิตข้าว (ตัน)\n2566,100\n2567,110\n")
    release(product, 1)
    run = Command(database_url, tmp_path)
    for options, status in ((["--dry-run"], 200), ([], 404)):
        assert "ผลผลิตข้าว" in run("imports", "undo", "1", *options).stdout
        assert fetch(product, "/p/data/1.csv").status_code == status


def test_a_withdrawn_series_takes_its_release_with_it(product):
    planner = product.browser(PLANNER)
    imported(planner, "ปี,ผลผลิตข้าว (ตัน)\n2566,100\n2567,110\n")
    release(product, 1)
    url = f"/withdraw/{SERIES_ENTRY}/1"

    (named,) = texts_at_xpath(planner.get(url), "//*[@data-dependent]")
    assert planner.post(url, {"reason": "ผิดตาราง"}).status_code == 303

    assert "ผลผลิตข้าว" in named
    assert fetch(product, "/p/data/1.csv").status_code == 404
