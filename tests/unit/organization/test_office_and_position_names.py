"""Office and position names in staff lists are recognised in the spellings that clerks use."""

from __future__ import annotations

import pytest

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staff_import.role_matching import (
    is_acting,
    office_in_job_title,
    office_of,
    role_for_job_title,
)
from saanphaen.workflows.organization.structure.office_names import read_office

LAMPANG = "TH-52"


@pytest.mark.parametrize(
    ("kind", "name", "typed"),
    [
        (
            UnitKind.AGENCY,
            "สำนักงานเกษตรจังหวัดลำปาง",
            ["สำนักงานเกษตรจังหวัด", "สนง.เกษตร จ.ลำปาง", "สำนักงานเกษตรจังหวัด  ลําปาง"],
        ),
        (UnitKind.AGENCY, "สำนักงานสาธารณสุขจังหวัดลำปาง", ["สสจ.ลำปาง", "ส.ส.จ.", "สำนักงานสาธารณสุขจังหวัด (สสจ.)"]),
        (UnitKind.AGENCY, "สำนักงานป้องกันและบรรเทาสาธารณภัยจังหวัดลำปาง", ["ปภ.จ.ลำปาง", "สนง.ปภ.ลำปาง"]),
        (UnitKind.LOCAL, "องค์การบริหารส่วนจังหวัดลำปาง", ["อบจ.ลำปาง", "อบจ.", "กองยุทธศาสตร์และงบประมาณ อบจ.ลำปาง"]),
        (UnitKind.LOCAL, "เทศบาลนครลำปาง", ["ทน.ลำปาง", "เทศบาลนครลำปาง จ.ลำปาง", "ทน.ลำปาง สำนักปลัด"]),
        (UnitKind.LOCAL, "องค์การบริหารส่วนตำบลบ้านแลง", ["อบต.บ้านแลง", "องค์การบริหารส่วนตำบล บ้านแลง"]),
        (UnitKind.DISTRICT, "ที่ว่าการอำเภอเมืองลำปาง", ["อ.เมือง", "อำเภอเมืองลำปาง", "ที่ทำการปกครองอำเภอเมือง"]),
        (UnitKind.PROVINCE, "จังหวัดลำปาง", ["สำนักงานจังหวัดลำปาง", "สนจ.ลำปาง", "ศาลากลางจังหวัด", "กลุ่มงานยุทธศาสตร์ฯ"]),
        (UnitKind.CLUSTER, "กลุ่มจังหวัดภาคเหนือตอนบน 1", ["OSM", "กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัดภาคเหนือตอนบน ๑"]),
    ],
)
def test_one_office_however_it_is_typed(kind, name, typed):
    official = read_office(name, LAMPANG)

    for words in typed:
        found = read_office(words, LAMPANG)
        assert (found.kind, found.key) == (kind, official.key), words


def test_a_new_office_is_named_in_full():
    assert read_office("สสจ.", LAMPANG).name == "สำนักงานสาธารณสุขจังหวัดลำปาง"
    assert read_office("อ.เมือง", LAMPANG).name == "ที่ว่าการอำเภอเมืองลำปาง"
    assert read_office("บริษัท ABC จำกัด", LAMPANG).name == "บริษัท ABC จำกัด"


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("สำนักงานเกษตรจังหวัด", "สำนักงานเกษตรและสหกรณ์จังหวัด"),
        ("สำนักงานเกษตรจังหวัด", "สำนักงานเกษตรอำเภองาว"),
        ("อบต.บ้านแลง", "อบต.บ้านแหง"),
        ("เทศบาลเมืองเขลางค์นคร", "เทศบาลนครลำปาง"),
        ("สำนักงานเกษตรจังหวัดลำปาง", "สำนักงานเกษตรจังหวัดลำพูน"),
    ],
)
def test_other_offices_stay_others(one, other):
    assert read_office(one, LAMPANG).key != read_office(other, LAMPANG).key


def test_what_another_province_has_is_told():
    assert read_office("สำนักงานเกษตรจังหวัดลำพูน", LAMPANG).other_province == "TH-51"
    assert read_office("เทศบาลเมืองลำพูน", LAMPANG).other_province == "TH-51"
    assert read_office("เทศบาลเมืองตากใบ", "TH-96").other_province is None  # a name that begins like a province


def test_words_that_say_no_kind_are_not_guessed():
    assert read_office("หน่วยเฉพาะกิจ", LAMPANG).kind is None
    assert read_office("กลุ่มยุทธศาสตร์และสารสนเทศ", LAMPANG).kind is None


@pytest.mark.parametrize(
    ("unit", "position", "role"),
    [
        ("จังหวัดลำปาง", "ผู้ว่าราชการจังหวัดลำปาง", "governor"),
        ("สำนักงานจังหวัด", "ผวจ.ลำปาง", "governor"),
        ("จังหวัดลำปาง", "รองผู้ว่าราชการจังหวัด", "deputy_governor"),
        ("สำนักงานจังหวัดลำปาง", "หัวหน้าสำนักงานจังหวัด", "province_office_head"),
        ("จังหวัด", "กรรมการและเลขานุการ ก.บ.จ.", "province_committee"),
        ("กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด", "เจ้าพนักงานธุรการปฏิบัติงาน", "province_strategy"),
        ("สำนักงานจังหวัดลำปาง", "นักวิเคราะห์นโยบายและแผนชำนาญการ", None),
        ("สำนักงานจังหวัดลำปาง", "กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด", "province_strategy"),
        ("จังหวัด", "นักวิเคราะห์ชำนาญการ กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด", "province_strategy"),
        ("จังหวัด", "นักวิชาการเกษตร กลุ่มงานยุทธศาสตร์และสารสนเทศ", None),
        ("สำนักงานจังหวัดลำปาง", "กลุ่มงานยุทธศาสตร์ฯ", "province_strategy"),
        ("", "กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด", "province_strategy"),
        ("", "กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัด (OSM)", "cluster_office"),
        ("จังหวัดลำปาง", "เลขานุการผู้ว่าราชการจังหวัด", None),
        ("OSM", "นักวิเคราะห์นโยบายและแผนชำนาญการ", "cluster_office"),
        ("", "หัวหน้ากลุ่มจังหวัดภาคเหนือตอนบน 1", "cluster_head"),
        ("", "นายอำเภองาว", "district_office"),
        ("", "นายกเทศมนตรีนครลำปาง", "local_government"),
        ("", "เกษตรจังหวัดลำปาง", "agency"),
        ("", "ประธานหอการค้าจังหวัดลำปาง", "business"),
    ],
)
def test_the_role_is_what_office_and_position_say(unit, position, role):
    office = read_office(unit or office_in_job_title(position, LAMPANG), LAMPANG)

    assert role_for_job_title(office, position, LAMPANG) == role


@pytest.mark.parametrize(
    ("unit", "position", "office"),
    [
        ("", "ปลัดจังหวัดลำปาง", "ที่ทำการปกครองจังหวัดลำปาง"),
        ("จังหวัดลำปาง", "เกษตรจังหวัดลำปาง", "สำนักงานเกษตรจังหวัดลำปาง"),
        ("กรมการพัฒนาชุมชน", "พัฒนาการจังหวัดลำปาง", "สำนักงานพัฒนาชุมชนจังหวัดลำปาง"),
        ("กรมอุทยานแห่งชาติ", "เจ้าหน้าที่", "กรมอุทยานแห่งชาติ"),
        ("ทน.ลำปาง", "ผู้อำนวยการสำนักงานคลัง", "เทศบาลนครลำปาง"),
        ("สำนักงานจังหวัดลำปาง", "ผอ.กลุ่มงานยุทธศาสตร์ฯ", "จังหวัดลำปาง"),
    ],
)
def test_the_office_is_the_one_that_office_and_position_say(unit, position, office):
    assert read_office(office_of(unit, position, LAMPANG), LAMPANG).name == office


def test_who_only_acts_in_a_position_is_told_apart():
    assert is_acting("รองผู้ว่าราชการจังหวัดลำปาง รักษาราชการแทนผู้ว่าราชการจังหวัดลำปาง")
    assert not is_acting("นักวิเคราะห์นโยบายและแผนปฏิบัติการ")
