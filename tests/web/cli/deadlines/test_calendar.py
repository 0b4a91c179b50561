"""`saanphaen calendar` lists, adds, withdraws, imports and exports holidays."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.command import Command

DAY = ("calendar", "add", "--date", "2027-03-03", "--name", "วันหยุดพิเศษ", "--note", "มติ ครม.")


def names(command: Command) -> dict[str, int]:
    """Return the days off of 2570 by name, with their numbers."""
    found = json.loads(command("calendar", "list", "--year", "70", "--json").stdout)
    assert json.loads(command("calendar", "list", "--year", "2027", "--json").stdout) == found
    return {day["name"]: day["number"] for day in found}


def test_a_day_off_is_tried_added_once_and_withdrawn(prepared: Command) -> None:
    tried = prepared(*DAY, "--dry-run")
    untouched = names(prepared)
    done, again = prepared(*DAY), prepared(*DAY)
    number = names(prepared)["วันหยุดพิเศษ"]
    gone = prepared("calendar", "withdraw", str(number), "--note", "ยกเลิก")

    assert "nothing was changed" in tried.stdout
    assert "วันหยุดพิเศษ" not in untouched
    assert (done.exit_code, again.exit_code, gone.exit_code) == (0, 1, 0)
    assert "วันหยุดพิเศษ" not in names(prepared)


def test_what_one_installation_exports_another_imports(prepared: Command, tmp_path: Path) -> None:
    prepared(*DAY)
    table, calendar = tmp_path / "a.csv", tmp_path / "a.ics"

    for file in (table, calendar):
        assert prepared("calendar", "export", str(file), "--year", "2570").exit_code == 0
    known = [prepared("calendar", "import", str(file), "--note", "ทดลอง") for file in (table, calendar)]

    assert [(answer.exit_code, answer.stdout.splitlines()[-1]) for answer in known] == [(0, "Nothing new.")] * 2


def test_a_day_that_was_awaited_is_no_longer_so_once_it_is_known(prepared: Command) -> None:
    across = ("clocks", "explain", "--start", "2028-05-10", "--days", "3", "--unit", "working")
    prepared("calendar", "announced", "2028-12-31", "--note", "มติ ครม.")

    before = prepared(*across).stdout
    prepared("calendar", "add", "--date", "2028-05-12", "--name", "วันพระราชพิธีพืชมงคลจรดพระนังคัล", "--note", "ประกาศ")

    assert "Tentative" in before
    assert "Tentative" not in prepared(*across).stdout


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("add", "--date", "2570-03-03", "--name", "x", "--note", "x"), "write 2027-03-03"),
        (("add", "--date", "2027-03-03", "--announced-on", "2569-12-01", "--name", "x", "--note", "x"), "2026-12-01"),
        (("announced", "2570-12-31", "--note", "x"), "write 2027-12-31"),
        (("list", "--year", "2300"), "2300 is not in the range"),
        (("list", "--year", "99999999999"), "not in the range"),
        (("withdraw", "9" * 25, "--note", "x"), "not in the range"),
    ],
)
def test_no_year_is_taken_for_one_of_the_other_era(prepared: Command, arguments: tuple[str, ...], words: str) -> None:
    answer = prepared("calendar", *arguments)

    assert answer.exit_code == 2
    assert words in answer.stderr


def test_lines_that_cannot_be_read_are_told_and_the_others_taken(prepared: Command, tmp_path: Path) -> None:
    file = tmp_path / "a.csv"
    file.write_bytes("วันที่;ชื่อ\n4 มี.ค. 2570;วันหยุดพิเศษ\nไม่ทราบ;อื่น ๆ\n".encode("cp874"))

    answer = prepared("calendar", "import", str(file), "--note", "มติ")

    assert answer.exit_code == 1
    assert "line 3: no date" in answer.stdout
    assert "วันหยุดพิเศษ" in names(prepared)
