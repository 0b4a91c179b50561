"""`saanphaen deploy` creates versions with notes, and prints one problem per line."""

from __future__ import annotations

import re
from pathlib import Path

from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.roles import ROLES
from tests.support.command import Command
from tests.support.engine.bpmn import process
from tests.support.processes.statutory_step import statutory_process_files


def test_the_shipped_processes_are_deployed_once(prepared: Command) -> None:
    first, second = prepared("deploy"), prepared("deploy")

    assert first.exit_code == second.exit_code == 0
    assert re.findall(r"^(\S+) version 1: deployed$", first.stdout, re.MULTILINE) == list(SHIPPED)
    assert second.stdout.count("unchanged, the same bytes are deployed already") == len(SHIPPED) + 4  # decision tables


def test_files_and_folders_are_deployed_with_note_and_tag(prepared: Command, tmp_path: Path) -> None:
    folder = tmp_path / "drawn"
    folder.mkdir()
    (folder / "work.bpmn").write_bytes(
        process("work").start().user_task("do", groups="governor@TH-52", form="do").end().xml()
    )
    (folder / "do.form").write_text('{"id": "do", "components": []}', "utf-8")

    answer = prepared("deploy", str(folder), "--note", "ทดลอง", "--version-tag", "t1")

    assert answer.stdout == "work version 1: deployed\n"
    engine = open_engine(prepared.url)
    with engine.reading() as read:
        found = read.deployments.latest("work")
    engine.close()
    assert (found.note, found.version_tag) == ("ทดลอง", "t1")


def test_a_way_that_stops_is_a_warning_for_the_engine_and_refused_by_the_application(
    prepared: Command, tmp_path: Path
) -> None:
    (tmp_path / "work.bpmn").write_bytes(process("work").start().user_task("do", groups="nesdc@TH", form="do").xml())
    (tmp_path / "do.form").write_text('{"id": "do", "components": []}', "utf-8")
    files = [str(tmp_path / name) for name in ("work.bpmn", "do.form")]

    checked = prepared("validate", *files)

    assert checked.exit_code == 0
    assert re.search(r"work\.bpmn:\S+ .*warning.*way_stops", checked.output), checked.output
    for refused in (prepared("validate", "--product", *files), prepared("deploy", *files)):
        assert refused.exit_code == 1
        assert re.search(r"work\.bpmn:do: way_stops", refused.output), refused.output


def test_removing_a_step_of_the_law_names_the_page_that_can_propose_it(prepared: Command, tmp_path: Path) -> None:
    answers = []
    for files in (statutory_process_files(), statutory_process_files(resolution=False)):
        for name, content in files.items():
            (tmp_path / name).write_bytes(content)
        answers.append(prepared("deploy", *(str(tmp_path / name) for name in files)))

    assert [answer.exit_code for answer in answers] == [0, 1]
    assert "required_step_gone" in answers[1].stdout
    assert answers[1].stderr.endswith("/processes/deploy\n")


def test_problems_are_written_one_a_line_and_nothing_is_deployed(prepared: Command, tmp_path: Path) -> None:
    path = tmp_path / "work.bpmn"
    path.write_bytes(process("work").start().user_task("do", groups="king@TH", form="none").exclusive("x").end().xml())

    answer = prepared("deploy", str(path))

    assert answer.exit_code == 1
    lines = answer.stdout.splitlines()
    assert {"unknown_role", "unknown_form"} <= {line.split(": ")[1] for line in lines}
    assert all(re.fullmatch(r"work\.bpmn:\S+: (warning: )?[a-z_]+: .+ · .+", line) for line in lines)
    (role,) = (line for line in lines if ": unknown_role: " in line)
    assert role.endswith(f": {', '.join(sorted(ROLES))}.")
    assert f"Nothing was deployed: {sum(': warning: ' not in line for line in lines)} errors" in answer.stderr


def test_a_unit_that_a_process_cannot_have_is_refused_with_the_reason(prepared: Command, tmp_path: Path) -> None:
    for key, groups in (("ask", "nesdc@TH"), ("local", '="governor@" + unit')):
        (tmp_path / f"{key}.bpmn").write_bytes(
            process(key).start().user_task("do", groups=groups, form="do").end().xml()
        )
    (tmp_path / "do.form").write_text('{"id": "do", "components": []}', "utf-8")
    assert prepared("deploy", *(str(tmp_path / name) for name in ("ask.bpmn", "local.bpmn", "do.form"))).exit_code == 0

    of_none = prepared("start", "ask", "--subject", "x", "--unit", "TH-52")
    of_provinces = prepared("start", "local", "--subject", "x")

    assert "no role of ask is at the unit of its instance. Leave --unit out." in of_none.stderr
    assert "but got 'TH': the roles of local are at a province." in of_provinces.stderr
