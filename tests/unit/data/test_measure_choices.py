"""Each column of values is a measure of its own, whose name and unit the user can change."""

import pytest

from saanphaen.workflows.data.imports.measure_choices import with_measure_choices
from tests.support.data.statistics import codes, read_statistics


def read(table, choices=None):
    return with_measure_choices(read_statistics(table, choices=choices), choices or {})


def lampang(result):
    return {line.name: list(line.values.values()) for line in result.lines if line.area == "TH-52"}


def questions(result):
    return [question.choice.key.partition("@")[0] for question in result.interpretation.questions]


def test_equal_headings_are_named_after_their_neighbours():
    result = read("ปี 2568;จังหวัด|ผู้กู้|เงิน (บาท)|ฝาย|เงิน (บาท);ลำปาง|1|200|3|400;น่าน|5|600|7|800;รวม|6|800|10|1200")

    assert lampang(result) == {"ผู้กู้": [1], "เงิน (ผู้กู้)": [200], "ฝาย": [3], "เงิน (ฝาย)": [400]}
    assert set(codes(result)) == {"equal_heading"}


def test_a_repeated_heading_without_such_neighbours_is_a_question():
    table = "ปี 2568;จังหวัด|เงิน|เงิน;ลำปาง|100|200;น่าน|300|400"
    assert questions(read(table)) == ["measure_name:เงิน (2)"]

    result = read(table, {"measure_name:เงิน (2)": "เงินกู้", "measure_unit:เงิน (2)": "บาท"})

    assert lampang(result) == {"เงิน": [100], "เงินกู้": [200]}
    assert ([line.unit for line in result.lines[:2]], codes(result)) == ([None, "บาท"], ["equal_heading"])


def test_a_column_of_area_levels_is_left_out_until_the_user_brings_it_in():
    table = "ชั้น|พื้นที่|2565|2566;ใหญ่|ภาคเหนือ|500|600;เล็ก|ลำปาง|100|200;เล็ก|น่าน|300|400"

    assert questions(read(table)) == ["context:measure"]
    assert lampang(read(table, {"context:measure": "ฝาย"})) == {"ฝาย": [100, 200]}
    assert lampang(read(table, {"column:A": "measure"})) == {"เล็ก": [100, 200]}


def test_labels_that_group_the_areas_do_not_name_measures_unasked():
    assert questions(read("โซน|จังหวัด|2565|2566;บน|แพร่|5|6;ล่าง|ลำปาง|1|2;บน|น่าน|3|4")) == ["column:A"]


@pytest.mark.parametrize(
    "choices", [{"column:C": "value", "period": "2566"}, {"column:C": "year:2566", "context:measure": "ผู้กู้"}]
)
def test_an_undated_column_is_brought_in_as_its_own_measure(choices):
    table = "จังหวัด|เงินกู้ ปี 2566|ผู้กู้;ลำปาง|100|2;น่าน|300|4"

    assert lampang(read(table, choices)) == {"เงินกู้": [100], "ผู้กู้": [2]}


def test_a_choice_for_an_absent_measure_is_reported():
    assert codes(read("ปี 2568;จังหวัด|ฝาย;ลำปาง|1;น่าน|3", {"measure_name:ถนน": "ทาง"})) == ["choice_unused"]


def test_the_only_total_of_each_year_is_not_a_subtotal():
    rows = "2565|ลำปาง|1;2565|น่าน|2;2565|รวม|3;2566|ลำปาง|1;2566|น่าน|2;2566|ตาก|3;2566|รวม|6"

    assert [line.values for line in read(f"ปี|จังหวัด|ฝาย;{rows}").lines if line.is_total] == [{2022: 3, 2023: 6}]
