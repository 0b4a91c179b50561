"""`saanphaen read` prints a list's rows and findings in a comparable format, or explains why it cannot."""

from __future__ import annotations

import json
from pathlib import Path

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from tests.support.imports.import_pages import run_read_command
from tests.support.imports.list_files import HEADS, INDICATORS, PEOPLE, PROJECT_HEADS, PROJECTS, csv_text, workbook


def test_lines_and_findings_come_in_the_form_in_which_lists_are_compared(tmp_path: Path) -> None:
    file = tmp_path / "staff.xlsx"
    file.write_bytes(workbook(HEADS, PEOPLE[0], (2, "นายก ข", "นิติกร ๒", "สำนักงานจังหวัด", "a@x.example", None, None)))

    answer = run_read_command(file, "--json", "--language", "th")

    found = json.loads(answer.stdout)
    assert found.pop("interpretation")["roles"][0]["data"] == [2, 3]
    assert (answer.exit_code, found) == (
        0,
        {
            "kind": "staff",
            "province": "TH-52",
            "outcome": "read",
            "rows": [
                {
                    "at": {"sheet": "รายชื่อ", "row": 2},
                    "title": "นาย",
                    "name": "สมมติ ใจดี",
                    "position": "นักวิชาการเกษตรชำนาญการ",
                    "unit": "สำนักงานเกษตรจังหวัด",
                    "email": "a@x.example",
                    "from": "2023-10-01",
                    "to": None,
                },
                {
                    "at": {"sheet": "รายชื่อ", "row": 3},
                    "title": "นาย",
                    "name": "ก ข",
                    "position": "นิติกร 2",
                    "unit": "สำนักงานจังหวัด",
                    "email": "a@x.example",
                    "from": None,
                    "to": None,
                },
            ],
            "findings": [
                {
                    "code": "shared_email",
                    "at": {"sheet": "รายชื่อ", "row": 2},
                    "other": {"sheet": "รายชื่อ", "row": 3},
                    "what": "บุคคลนี้ใช้อีเมลเดียวกับบุคคลในแผ่นงาน “รายชื่อ” แถวที่ 3",
                }
            ],
        },
    )


def test_people_read_a_table_and_what_is_odd(tmp_path: Path) -> None:
    file = tmp_path / "staff.xlsx"
    file.write_bytes(workbook(HEADS, PEOPLE[0], (2, *PEOPLE[1][1:5], "เร็ว ๆ นี้", None)))

    answer = run_read_command(file, "--language", "th")

    assert answer.exit_code == 0
    assert "สมมติ ใจดี" in answer.stdout
    assert "แผ่นงาน “รายชื่อ” แถวที่ 3: ไม่สามารถอ่าน “ตั้งแต่” ได้: เร็ว ๆ นี้" in answer.stdout


def test_a_refusal_names_the_file_and_what_to_do(tmp_path: Path) -> None:
    file = tmp_path / "รายชื่อ.xls"
    file.write_bytes(b'<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">')

    told, machine = run_read_command(file, "--language", "th"), run_read_command(file, "--json", "--language", "th")

    assert (told.exit_code, machine.exit_code) == (1, 1)
    says = told.stderr.splitlines()
    assert json.loads(machine.stdout)["refusal"] == {"reason": "old_format", "says": says}
    assert says[0].startswith("“รายชื่อ.xls”")
    assert says[-1] == "ยังไม่มีข้อมูลใดเปลี่ยนแปลง"


def test_projects_come_with_satang_for_machines_and_baht_for_people(tmp_path: Path) -> None:
    file = tmp_path / "projects.csv"
    file.write_text(csv_text(PROJECT_HEADS, (*PROJECTS[0][:7], "2,499,999.50")), "utf-8")

    found = json.loads(run_read_command(file, "--json", kind="projects").stdout)
    (row,), (finding, assumed, question) = found["rows"], found["findings"]
    told = run_read_command(file, "--language", "th", kind="projects").stdout

    assert (row["area"], row["money"], row["total"]) == ("520902", {"2028": 250000000, "2029": None}, 249999950)
    assert (finding["code"], finding["at"], finding["difference"]) == ("sum_mismatch", {"sheet": None, "row": 2}, -50)
    assert json.loads(run_read_command(file, "--json", kind="projects", province="NU1").stdout)["rows"] == [row]
    assert (assumed["code"], assumed["text"]) == ("assumed", "baht")
    assert question["kind"] == "doubt_sum_mismatch"
    assert "2,499,999.50" in told
    assert "แถวที่ 2: ยอดรวมต่างจากผลรวมรายปี -0.50 บาท (ยอดรวมที่ระบุ " in told
    assert "ไม่พบข้อมูลตัวชี้วัดใน “projects.csv”" in run_read_command(file, "--language", "th", kind="indicators").stderr


def test_indicators_come_with_their_values_and_status(tmp_path: Path) -> None:
    file = tmp_path / "indicators.csv"
    file.write_text(csv_text(INDICATORS[0], (*INDICATORS[3][:4], "66p"), (*INDICATORS[1][:4], "มาก")), "utf-8")

    told = run_read_command(file, "--language", "th", kind="indicators").stdout

    assert json.loads(run_read_command(file, "--json", kind="indicators").stdout)["rows"][0] == {
        "at": {"sheet": None, "row": 2},
        "measure": "ครัวเรือนที่มีโทรศัพท์",
        "unit": "ร้อยละ",
        "area": "5205",
        "place": None,
        "values": {"2025": 65.4, "2026": 66},
        "status": {"2026": "provisional"},
        "name": "ครัวเรือนที่มีโทรศัพท์",
        "source": None,
        "dimensions": {},
        "level": "district",
        "within": None,
        "frequency": "year",
        "fiscal": False,
        "is_total": False,
    }
    assert "66*" in told
    assert "แถวที่ 3: ไม่สามารถอ่าน “พ.ศ. 2569” ได้: มาก" in told


def test_every_finding_has_its_words() -> None:
    with use_language("th"):
        assert len({describe_import_finding(ReaderFinding(code=code)) for code in Code}) == len(Code)


def test_holidays_without_a_year_get_it_from_an_option(tmp_path: Path) -> None:
    file = tmp_path / "holidays.csv"
    file.write_text("วันที่,ชื่อ\n13 เม.ย.,วันสงกรานต์\n", encoding="utf-8")

    asked = json.loads(run_read_command(file, "--json", kind="holidays").stdout)
    answered = json.loads(run_read_command(file, "--json", "--period", "2570", kind="holidays").stdout)

    assert [one["code"] for one in asked["findings"]] == ["question"]
    assert [(row["date"], row["area"]) for row in answered["rows"]] == [("2027-04-13", "TH-52")]
    assert "2027-04-13" in run_read_command(file, "--period", "2570", kind="holidays").stdout
