"""How the cells of a statistical table become observations."""

import pytest

from saanphaen.workflows.data.imports.reading import DataReader
from saanphaen.workflows.data.imports.table import DataOptions, DataTable
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from tests.support.data.statistics import HOTELS

LONG = "ปี,รายการ,จำนวน,ที่มา\n2565,โรงแรม,120,กรม ก\n2566,โรงแรม,130,กรม ข\n"


def read(text, **options):
    parsed = DataReader("TH-52", DataOptions(**options)).read(open_file(text.encode()), "indicators", {})
    return list(DataTable.load(parsed.content).observations())


@pytest.mark.parametrize("note", ["ที่มา : กรม ก", "แหล่งข้อมูล:,กรม ก", "ที่มา กรม ก\nSource: A", "(ที่มา: กรม ก)"])
def test_a_note_states_the_source(note):
    for text in (f"{note}\n{HOTELS}", HOTELS + note):
        assert {one.source for one in read(text, default_source="x")} == {"กรม ก"}


def test_each_row_and_each_table_keeps_its_source_unless_the_user_states_one():
    stacked = f"{HOTELS}ที่มา: กรม ก\n\n{HOTELS.replace('โรงแรม', 'วัด')}ที่มา: กรม ข"
    assert [one.source for one in read(LONG)] == [one.source for one in read(stacked)[::2]] == ["กรม ก", "กรม ข"]
    assert {one.source for one in read(LONG, source="x")} == {"x"}


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("0", [(0, "final")]),
        ("130p", [(130, "provisional")]),
        ("130 (ประมาณการ)", [(130, "estimate")]),
        ("-", ["no_data"]),
        ("รอประมวลผล", ["pending"]),
        ("ไม่ได้จัดเก็บ", ["not_collected"]),
        ("13o", []),
    ],
)
def test_a_cell_has_a_status_or_a_reason(cell, expected):
    found = read(HOTELS.replace("130", cell))[1:]
    assert [one.missing if one.number is None else (one.number, one.status) for one in found] == expected


def test_repeated_labels_keep_every_different_number():
    found = read(LONG + "2566,โรงแรม,130,กรม ข\n2566,โรงแรม,77,กรม ข\n")
    assert [(one.label, one.number) for one in found] == [("โรงแรม", 120), ("โรงแรม", 130), ("โรงแรม (แถวซ้ำ 2)", 77)]


def test_a_given_name_never_merges_measures():
    assert {one.name for one in read(HOTELS, measure="ที่พัก")} == {"ที่พัก"}
    assert {one.name for one in read(HOTELS, default_measure="ที่พัก")} == {"โรงแรม"}
    assert {one.name for one in read(HOTELS + "วัด,แห่ง,5,6", measure="ที่พัก")} == {"โรงแรม", "วัด"}


def test_the_planning_regions_keep_their_codes():
    table = "ภาค,2565,2566\n" + "".join(f"ภาค{one},1,2\n" for one in ("กลาง", "ตะวันออก", "ใต้", "ใต้ชายแดน"))
    assert {one.area for one in read(table, measure="x")} == {"CENTRAL", "EAST", "SOUTH", "SOUTHERN_BORDER"}
