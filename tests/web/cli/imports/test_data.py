"""`saanphaen data import` and `saanphaen data export`, with invented tables."""

import csv
import io
import json

import pytest

from saanphaen.workflows import install
from tests.support.command import Command
from tests.support.imports.list_files import workbook
from tests.support.speedups.database_cache import fill_once

HOTELS = "รายการ,หน่วย,2565,2566\nโรงแรม,แห่ง,120,130\n"


class Data:
    def __init__(self, url, folder):
        self.command, self.folder = Command(url, folder), folder

    def file(self, content, name):
        (self.folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return str(self.folder / name)

    def load(self, content, *options, name="a.csv", status=0):
        self.last = self.command("data", "import", self.file(content, name), "--province", "TH-52", "--json", *options)
        assert self.last.exit_code == status, self.last.output
        return json.loads(self.last.stdout)

    def rows(self, fields, *options):
        rows = json.loads(self.command("data", "export", "--json", *options).stdout)["rows"]
        return [tuple(row[field] for field in fields.split()) for row in rows]


@pytest.fixture
def data(database_url, tmp_path):
    fill_once(database_url, "deployed", lambda: install.open_engine(database_url, deploy=True).close())
    return Data(database_url, tmp_path)


def test_a_renamed_table_changes_nothing_and_its_revision_can_be_undone(data):
    assert data.load(HOTELS, "--dry-run")["counts"]["new"] == 2
    assert data.rows("value") == []
    data.load(HOTELS)
    assert data.load(workbook(*csv.reader(io.StringIO(HOTELS))), name="b.xlsx")["id"] is None

    revised = data.load(HOTELS.replace("130", "131.5"), name="c.csv")
    assert [(row["state"], row["before"]) for row in revised["rows"]] == [("unchanged", 120), ("revised", 130)]
    assert data.rows("measure area period value unit source version", "--area", "TH-52") == [
        ("โรงแรม", "TH-52", "2022", 120, "แห่ง", "a.csv", 1),
        ("โรงแรม", "TH-52", "2023", 131.5, "แห่ง", "c.csv", 2),
    ]
    assert [data.command("imports", "undo", one).exit_code for one in "12"] == [1, 0]
    assert data.rows("value") == [(120,), (130,)]


@pytest.mark.both_databases
def test_only_a_jump_from_a_stored_number_needs_confirmation(data):
    data.load(HOTELS.replace("120", "2"))
    later = "รายการ,หน่วย,2567\nโรงแรม,แห่ง,14000\n"
    assert data.load(later, status=1)["rows"][0]["jump_from"] == 130
    assert data.load(later, "--accept-jumps")["counts"]["new"] == 1


@pytest.mark.both_databases
def test_missing_names_and_years_are_asked_for_and_other_files_continue(data):
    table = "อำเภอ,ชาย,หญิง\nเกาะคา,100,110\nเถิน,200,210\n"
    reports = data.load(table, data.file(HOTELS, "b.csv"), status=1)
    assert [one["code"] for one in reports] == ["import_questions_open", None]
    assert "--period YEAR" in data.last.stderr
    assert "--measure" in data.last.stderr

    data.load(table, "--period", "2566", "--measure", "ประชากร", "--unit", "คน")
    assert data.rows("measure unit value", "--area", "5203") == [("ประชากร ชาย", "คน", 100), ("ประชากร หญิง", "คน", 110)]
    assert len(data.rows("value", "--area", "TH-52", "--with-districts")) == 6
    assert len(data.rows("value", "--area", "TH-52")) == 2
    assert data.command("data", "export", "--area", "TH-99").exit_code == 2


def test_a_national_table_keeps_its_areas(data):
    areas = ("ทั้งประเทศ", "ภาคกลาง", "ภาคเหนือ", "ภาคใต้", "ลำปาง")
    table = "ภาคและจังหวัด,2552,2556\n" + "".join(f"{one},15000,19000\n" for one in areas) + "บึงกาฬ,0,18000"
    data.load(table, "--measure", "รายได้")
    assert {area or place for area, place in data.rows("area place")} == {
        "TH",
        "ภาคกลาง",
        "NORTH",
        "ภาคใต้",
        "TH-52",
        "TH-38",
    }
    assert data.rows("value", "--area", "TH-38") == [(None,), (18000,)]


def test_an_export_imports_again_without_a_change_and_can_be_edited(data):
    data.load(HOTELS + "=ห้องพัก,ห้อง,5000p,รอประมวลผล\n")
    data.load("ปีงบประมาณ,เดือน,รายการ,เพศ,จำนวน,ที่มา\n2566,ตุลาคม,ผู้ป่วย,ชาย,7,สสจ.\n2566,รวม,ผู้ป่วย,ชาย,90,สสจ.\n")
    exported = data.command("data", "export").stdout
    assert "'=ห้องพัก" in exported
    assert data.load(exported, name="b.csv")["counts"]["unchanged"] == 6

    edited = exported.replace(",130,", ",131,").replace(",120,", ",12o,").replace("2022-10", "2022-10-01")
    counts = data.load(edited, status=1)["counts"]
    assert (counts["revised"], counts["rejected"], counts["unchanged"]) == (1, 1, 4)


@pytest.mark.parametrize("kept", [range(6), [*range(6), 9]])
def test_an_export_with_fewer_columns_changes_nothing(data, kept):
    data.load(HOTELS, "--source", "กรม ก")
    rows = csv.reader(io.StringIO(data.command("data", "export").stdout))
    assert data.load("\n".join(",".join(row[at] for at in kept) for row in rows))["id"] is None


def test_a_table_that_has_lost_its_labels_needs_confirmation(data):
    table = HOTELS + "โรงแรม,แห่ง,1,2\nโรงแรม,แห่ง,30,40\n"
    data.load(table, status=1)
    assert "--choose mismatch=accept" in data.last.stderr
    assert data.load(table, "--choose", "mismatch=accept")["counts"]["new"] == 6


def test_an_area_is_exported_once_when_two_provinces_import_the_same_table(data):
    table = "รายการ,จังหวัด,2565\nโรงแรม,ลำปาง,120\nโรงแรม,ภูเก็ต,900\nโรงแรม,น่าน,80\nโรงแรม,ตาก,70\n"
    data.load(table, "--province", "TH-83")
    assert data.load(table.replace("120", "121").replace("70", "71"))["findings"] == []
    assert data.rows("value catalogue", "--area", "TH-52") == [(121, "TH-52")]
    assert data.rows("value", "--area", "TH-52", "--province", "TH-83") == [(120,)]
    assert data.rows("value", "--area", "TH-55") == [(80,)]
    assert data.rows("value", "--area", "TH-63") == [(70,), (71,)]


def test_a_table_of_another_province_gets_a_notice(data):
    file = data.file("รายการ,อำเภอ,2565\nโรงแรม,กะทู้,120\nโรงแรม,ถลาง,90\n", "a.csv")
    assert "another province" in data.command("data", "import", file, "--province", "TH-52").stdout
    assert "another province" not in data.command("data", "import", file, "--province", "TH-83").stdout


def test_an_unexplained_column_stops_the_import_until_its_printed_option_is_given(data):
    table = "รายการ,หน่วย,2565,2566,ก\nโรงแรม,แห่ง,120,130,77\n"

    stopped = data.load(table, "--language", "en", status=1)

    (question,) = stopped["interpretation"]["questions"]
    assert (stopped["code"], question["proposal"], data.rows("value")) == ("import_questions_open", None, [])
    assert "--column E=ignore  Not imported\n" in data.last.stderr
    assert (
        "E “ก”: 77 · unexplained"
        in data.command("data", "import", data.file(table, "a.csv"), "--province", "TH-52", "--language", "en").stdout
    )
    account = data.load(table, *question["answers"]["ignore"].split())["interpretation"]["account"]
    assert [(column["heading"], column["sum"], column["fate"], column["formula"]) for column in account] == [
        ("2565", 120, "imported", None),
        ("2566", 130, "imported", None),
        ("ก", 77, "left_out", None),
    ]
    assert data.rows("value") == [(120,), (130,)]
