"""`saanphaen people import` previews and imports a staff list, and recognises it when it is imported again."""

from __future__ import annotations

import json
import shlex
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.web.organization.accounts.service import any_account, create_account
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.models import Person
from tests.support.command import Command
from tests.support.imports import list_files
from tests.support.organization.staff_list_pages import CLERK, DRIVER, GOOD, HEAD, UNCLEAR, workbook
from tests.support.organization.staff_lists import ANALYST


@pytest.fixture
def staff(tmp_path: Path) -> Path:
    file = tmp_path / "staff.xlsx"
    file.write_bytes(workbook(*GOOD))
    return file


def test_a_list_is_tried_taken_and_found_again(prepared: Command, staff: Path) -> None:
    tried = prepared("people", "import", str(staff), "--dry-run")
    done = prepared("people", "import", str(staff), "--json")
    again = prepared("people", "import", str(staff), "--json")

    assert "Nothing has been changed." in tried.stdout
    assert (tried.exit_code, done.exit_code, again.exit_code) == (0, 0, 0)
    said = json.loads(done.stdout)
    assert (said["province"], said["done"]) == ("TH-55", True)
    assert [line["state"] for line in said["lines"]] == ["new", "new"]
    assert said["offices"] == [{"name": "สำนักงานเกษตรจังหวัดน่าน", "kind": "agency"}]
    assert [line["state"] for line in json.loads(again.stdout)["lines"]] == ["known", "known"]


def test_a_new_address_takes_the_account_from_whoever_read_an_unchecked_one(prepared: Command, staff: Path) -> None:
    prepared("people", "import", str(staff))
    with closing(open_engine(prepared.url)) as engine:
        with engine.unit_of_work() as uow:
            person = uow.session.scalars(select(Person).filter_by(email="kong@nan.example")).one()
            person.email_supplied_by = "a head"
            create_account(uow.session, person_id=person.id, login="kong", password_hash="a hash", now=uow.now)
        staff.write_bytes(workbook((*GOOD[0][:4], "kong.s@nan.example", *GOOD[0][5:]), GOOD[1]))

        answer = prepared("people", "import", str(staff))

        assert "no new one was emailed to นายก้อง สมมติ" in answer.stderr
        with engine.reading() as read:
            assert any_account(read.session, login="kong").password_hash is None


def test_what_is_not_taken_is_told_and_written(prepared: Command, tmp_path: Path) -> None:
    file, returned = tmp_path / "staff.xlsx", tmp_path / "returned.xlsx"
    file.write_bytes(workbook(*GOOD, UNCLEAR))

    answer = prepared("people", "import", str(file), "--province", "TH-55", "--returned", str(returned))

    assert answer.exit_code == 1
    assert "sheet “Sheet”, row 4: not imported: นายกล้า สมมติ: Which office is “หน่วยเฉพาะกิจ”?" in answer.stdout
    assert returned.stat().st_size


def test_a_formula_without_its_value_is_told(prepared: Command, staff: Path) -> None:
    staff.write_bytes(list_files.workbook(list_files.HEADS, GOOD[0], (*GOOD[1][:-1], "=TODAY()")))

    answer = prepared("people", "import", str(staff), "--dry-run")

    assert "saved without their values and read as empty" in answer.stderr


def test_a_list_is_not_taken_into_another_province(prepared: Command, staff: Path) -> None:
    prepared("people", "import", str(staff))

    answer = prepared("people", "import", str(staff), "--province", "TH-52")

    assert answer.exit_code == 1
    assert "it seems to be about TH-55" in answer.stderr


def test_what_cannot_be_used_is_said_in_one_line(prepared: Command, tmp_path: Path) -> None:
    nowhere, empty = tmp_path / "nowhere.xlsx", tmp_path / "empty.xlsx"
    nowhere.write_bytes(workbook((1, "นายก้อง สมมติ", "นักวิชาการ", "สำนักงานเกษตรจังหวัด", None, None, None)))
    empty.write_bytes(b"")

    assert prepared("people", "import", str(nowhere)).exit_code == 2
    assert prepared("people", "import", str(nowhere), "--province", "TH-10").exit_code == 2
    assert prepared("people", "import", str(empty), "--province", "TH-55").exit_code == 1


def test_flags_choose_planners_and_a_secretary_from_the_register(prepared: Command, staff: Path) -> None:
    staff.write_bytes(workbook(*GOOD, DRIVER, CLERK, HEAD))
    first = prepared("people", "import", str(staff), "--json", "--planner", CLERK[1], "--leave-out", "kong@nan.example")
    staff.write_bytes(workbook(DRIVER, CLERK))
    unknown = [prepared("people", "import", str(staff), flag, "ไม่มี ชื่อนี้") for flag in ("--planner", "--secretary")]
    second, third = (prepared("people", "import", str(staff), "--json", "--secretary", HEAD[1]) for _run in range(2))

    said = json.loads(first.stdout)
    assert [line["state"] for line in said["lines"]] == ["back", "new", "skipped", "new", "new"]
    assert [one["role"] for one in said["vacant"]] == ["province_committee"]
    assert [(one.exit_code, "matches 0" in one.stderr) for one in unknown] == [(2, True)] * 2
    assert json.loads(second.stdout)["appointed"] == [{"name": HEAD[1], "position": "province_committee@TH-55"}]
    assert (second.exit_code, json.loads(third.stdout)["vacant"], json.loads(third.stdout)["appointed"]) == (0, [], [])


def test_vacancies_are_printed_and_at_a_terminal_asked(prepared: Command, staff: Path, monkeypatch) -> None:
    staff.write_bytes(workbook(DRIVER, CLERK, HEAD))
    monkeypatch.setattr("saanphaen.web.cli.importing.people_choices.at_terminal", lambda: True)

    tried = prepared("people", "import", str(staff), "--dry-run")
    done = prepared("people", "import", str(staff), input="2\n1\n")

    assert (tried.exit_code, "(--planner NAME)" in tried.stdout, "(--secretary NAME)" in tried.stdout) == (
        1,
        True,
        True,
    )
    assert (done.exit_code, f"new: {CLERK[1]}" in done.stdout) == (0, True)
    assert f"+ เลขานุการ ก.บ.จ. จังหวัดน่าน: {HEAD[1]}" in done.stdout


def test_the_planner_flag_settles_an_unclear_title_at_the_provincial_office(prepared: Command, staff: Path) -> None:
    job = ("นักวิเคราะห์นโยบายและแผนชำนาญการ", "สำนักงานจังหวัดน่าน", None, None, None)
    staff.write_bytes(workbook((1, "นางสาวแผน สมมติ", *job), (2, "นายอื่น สมมติ", *job)))

    def imported(name):
        lines = json.loads(prepared("people", "import", str(staff), "--json", "--planner", name).stdout)["lines"]
        return [(line["state"], line["role"]) for line in lines]

    assert imported("แผน สมมติ") == [("new", "province_strategy"), ("back", None)]
    assert imported("อื่น สมมติ") == [("known", "province_strategy"), ("new", "province_strategy")]


@pytest.mark.parametrize("office", ["สำนักงานจังหวัดน่าน", "สำนักงานเกษตรจังหวัดน่าน"])
def test_the_secretary_flag_imports_a_person_who_has_no_other_role(prepared: Command, staff: Path, office) -> None:
    staff.write_bytes(workbook(*GOOD, (3, "นางเลขา สมมติ", "นักจัดการงานทั่วไป", office, None, None, None)))
    arguments = ("people", "import", str(staff), "--json", "--secretary", "เลขา สมมติ")

    assert prepared(*arguments, "--leave-out", "เลขา สมมติ").exit_code == 2
    for state in ("new", "known"):
        line = json.loads(prepared(*arguments).stdout)["lines"][-1]
        assert (line["state"], line["role"]) == (state, "province_committee")


def test_nothing_is_stored_until_the_printed_option_answers_a_pair(prepared: Command, staff: Path) -> None:
    prepared("people", "import", str(staff))
    staff.write_bytes(workbook(GOOD[0], (2, "นางสาวบุญ สมมุติ", *GOOD[1][2:]), (3, *HEAD[1:])))

    refused = prepared("people", "import", str(staff), "--json")
    (question,) = json.loads(refused.stdout)["questions"]
    same = shlex.split(question["options"][0])
    wrong = prepared("people", "import", str(staff), same[0], same[1].partition("=")[0] + "=yes")
    staff.write_bytes(workbook((1, *HEAD[1:]), (2, *GOOD[0][1:]), (3, "นางสาวบุญ สมมุติ", *GOOD[1][2:])))  # It moves.
    done, again = (prepared("people", "import", str(staff), "--json", *same) for _run in range(2))

    assert (refused.exit_code, wrong.exit_code, done.exit_code, again.exit_code) == (1, 2, 0, 0)
    assert "นางสาวบุญ สมมติ → นางสาวบุญ สมมุติ" in refused.stderr
    assert question["options"][0] in refused.stderr
    assert [line["state"] for line in json.loads(done.stdout)["lines"]] == ["new", "known", "changed"]


def test_any_two_people_or_offices_are_paired_by_name(prepared: Command, staff: Path) -> None:
    prepared("people", "import", str(staff))
    office = "สำนักงานส่งเสริมการเพาะปลูกจังหวัดน่าน"
    staff.write_bytes(workbook((1, "นายธนกร มั่นคง", ANALYST, office, None, "1/10/2566", None), GOOD[1]))
    pairs = ("--same", f"{office}=สำนักงานเกษตรจังหวัดน่าน", "--same", "ธนกร มั่นคง=kong@nan.example")

    unknown = prepared("people", "import", str(staff), "--same", "ธนกร มั่นคง=ไม่มี ชื่อนี้")
    done, again = (json.loads(prepared("people", "import", str(staff), "--json", *pairs).stdout) for _run in range(2))

    assert (unknown.exit_code, "matches 0" in unknown.stderr) == (2, True)
    assert (done["offices"], done["renamed_offices"]) == ([], [{"code": "TH-55-A1", "name": office}])
    assert [result["lines"][0]["state"] for result in (done, again)] == ["changed", "known"]
