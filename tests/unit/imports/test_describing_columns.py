"""Columns of locations, levels and translations lead to visible decisions."""

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators


def reasons(reading):
    return [question.reason for question in reading.interpretation.questions]


def test_projects_located_in_other_provinces_wait_for_a_tick():
    places = ["อ.ปัว จ.น่าน", "อ.สอง จ.แพร่", "พะเยา", "", "ศาลากลาง", "กรุงเทพฯ"]
    rows = (f"ฝาย {index},{place},{110_000 + index}" for index, place in enumerate(places))
    file = "\n".join(["ชื่อโครงการ,สถานที่,งบประมาณ 2571", *rows]).encode()

    proposed = read_projects(file, province="TH-55")
    chosen = read_projects(file, province="TH-55", choices={"rows_of:แพร่": "read"})

    assert ([line.at.row for line in proposed.lines], reasons(proposed)) == ([2, 5, 6], ["other_provinces"])
    assert ([line.at.row for line in chosen.lines], reasons(chosen)) == ([2, 3, 5, 6], [])
    assert proposed.interpretation.owners[-1].name == "กรุงเทพมหานคร"


def test_a_bilingual_export_has_thai_names_and_keeps_its_units():
    names = ["Occupancy (%),อัตราการเข้าพัก", "Foreign share (%),สัดส่วนต่างชาติ"]
    rows = (f"Provincial,น่าน,{name},{year},12.5" for name in names for year in (2021, 2022))
    file = "\n".join(["level,province,variable_en,variable_th,year,value", *rows]).encode()

    proposed = read_indicators(file, province="TH-55")
    chosen = read_indicators(file, province="TH-55", choices={"column:A": "ignore"})

    assert (reasons(proposed), reasons(chosen)) == (["measure_or_area_group"], [])
    for reading in (proposed, chosen):
        assert [(line.measure, line.unit) for line in reading.lines] == [("อัตราการเข้าพัก", "%"), ("สัดส่วนต่างชาติ", "%")]
        assert not reading.interpretation.continued_rows


def test_levels_with_one_area_each_are_a_question():
    areas = ["Whole Kingdom,Whole Kingdom,900", "Regional,Central,70", "Provincial,Ratchaburi,5"]
    file = "\n".join(["year,level,province_en,Workers", *(f"2011,{area}" for area in areas)]).encode()

    reading = read_indicators(file, province="TH-70")

    assert ({line.measure for line in reading.lines}, reasons(reading)) == ({"Workers"}, ["measure_or_area_group"])


def test_a_project_heading_can_state_its_language():
    file = "project_name_th,project_name_en,fiscal_year,budget\nฝาย,Weir,2571,110000".encode()

    assert [line.name for line in read_projects(file, province="TH-55").lines] == ["ฝาย"]


def test_the_question_says_that_only_the_other_headings_are_unknown():
    with pytest.raises(FileUnreadable) as refused:
        read_projects("ชื่อโครงการ,ปีแรก,ปีถัดไป\nขิง,110000,120000\nข่า,350000,360000".encode(), province="TH-55")

    assert reasons(refused.value) == ["other_headings_unknown"]
