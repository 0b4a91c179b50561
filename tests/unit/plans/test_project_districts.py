"""A project gets the district that its name or its office states without doubt."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects.reader import read_projects
from tests.support.imports.list_files import workbook


@pytest.mark.parametrize(
    ("name", "office", "area"),
    [
        ("ฝาย ตำบลพุทธบาท อำเภอเชียงกลาง", "โครงการชลประทานน่าน", "5509"),
        ("ฝาย ตำบลจอจันทร์ อำเภอเวียงสา", "โครงการชลประทานน่าน", "5507"),
        ("ฝาย ตำบลจอจันทร์", "โครงการชลประทานน่าน", None),
        ("ถนนสายห้วยลึก", "เทศบาลตำบลหนองแดง", "5502"),
        ("ถนน อำเภอปัว", "เทศบาลตำบลหนองแดง", "5505"),
        ("ถนนสายห้วยลึก", "อบต.สถาน", None),
        ("ถนนสายห้วยลึก", "อบต.สถาน อ.ปัว", "5505"),
    ],
)
def test_district(name, office, area):
    file = workbook(["ชื่อโครงการ", "หน่วยงานรับผิดชอบ", "งบประมาณ 2571"], [name, office, 500_000])
    assert [line.area for line in read_projects(file, province="TH-55").lines] == [area]
