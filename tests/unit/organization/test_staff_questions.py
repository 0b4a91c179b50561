"""When the staff reader asks about a sheet's name and about rejected rows."""

import pytest

from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from tests.support.imports.list_files import workbook

ROWS = (("ที่", "ชื่อ - สกุล", "ตำแหน่ง"), (1, "นายปลา ว่ายน้ำ", "นิติกร"), (2, "นางกุ้ง ก้ามโต", "นิติกร"))


def read(file, choices=None):
    listed = read_staff(file, province="TH-83", choices=choices)
    return {line.unit for line in listed.lines}, [one.reason for one in listed.interpretation.questions]


@pytest.mark.parametrize("name", ["สสจ.ภูเก็ต", "ประมง"])
def test_a_sheet_name_is_proposed_as_the_office(name):
    file = workbook(*ROWS, sheet=name)

    assert read(file) == ({name}, ["sheet_office"])
    assert read(file, {"context:unit": "สำนักงานคลัง"}) == ({"สำนักงานคลัง"}, [])
    assert read(file, {"context:unit": "none"}) == ({None}, [])


@pytest.mark.parametrize("name", ["Sheet1", "แผ่นงาน1", "รายชื่อ", "ภูเก็ต", "ต.ค. 69"])
def test_a_general_sheet_name_raises_no_question(name):
    assert read(workbook(*ROWS, sheet=name)) == ({None}, [])


@pytest.mark.parametrize(("total", "questions"), [(2, []), (3, ["mismatch"])])
def test_a_rejected_row_explains_only_its_own_difference(total, questions):
    assert read(workbook(*ROWS, (None, f"รวม {total} คน")), {"row:2": "rejected"})[1] == questions
