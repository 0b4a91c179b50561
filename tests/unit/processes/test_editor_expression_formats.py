"""The server and the editor's JavaScript read and write conditions, dates and assignees identically."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from saanphaen.engine import compile_expression
from saanphaen.web.frontend.build import HERE, find_node
from saanphaen.web.processes.text.expressions.conditions import Clause, Condition, read_condition, write_condition
from saanphaen.web.processes.text.expressions.diagram_values import (
    Due,
    read_assignee,
    read_due,
    read_wait,
    write_assignee,
    write_due,
    write_wait,
)

CASES: dict[str, list[dict[str, Any]]] = json.loads(
    (Path(__file__).parents[2] / "fixtures" / "written.json").read_text("utf-8")
)
SCRIPT = """
import { readFileSync } from "node:fs";
const from = (name) => import(`${process.argv[1]}/src/modeler/${name}.js`);
const [{ readCondition, writeCondition }, { readDue, writeDue }, { readWait, writeWait }, { readWho, writeWho }] =
  await Promise.all(["conditions", "due", "waits", "who"].map(from));
const { conditions, dues, waits, people } = JSON.parse(readFileSync(0, "utf8"));
const both = (read, write, cases) => cases.map(({ text }) => { const found = read(text); return [found, found && write(found)]; });
console.log(JSON.stringify({
  conditions: both(readCondition, writeCondition, conditions),
  dues: both(readDue, writeDue, dues),
  waits: both(readWait, writeWait, waits),
  people: both(readWho, writeWho, people),
}));
"""


def _condition(case: dict[str, Any]) -> Condition | None:
    clauses = case.get("clauses")
    return (
        None if clauses is None else Condition(tuple(Clause(*clause) for clause in clauses), case.get("joint", "and"))
    )


@pytest.mark.parametrize("case", CASES["conditions"], ids=lambda case: case["text"])
def test_a_condition_is_read_as_clauses_or_left_alone(case: dict[str, Any]) -> None:
    found = read_condition(case["text"])

    assert found == _condition(case)
    if found is not None:
        written = write_condition(found)
        assert written == case.get("written", case["text"])
        assert read_condition(written) == found
        compile_expression(written.removeprefix("="))


def test_dates_times_and_people_are_read_and_written_back() -> None:
    for case in CASES["dues"]:
        due = Due(*case["read"])
        assert (read_due(case["text"]), write_due(due)) == (due, case.get("written", case["text"]))
    for case in CASES["waits"]:
        wait = read_wait(case["text"])
        assert (list(wait) if wait else None) == case.get("read")
        assert wait is None or write_wait(wait[0], statutory=wait[1]) == case["text"]
    for case in CASES["people"]:
        who = read_assignee(case["text"])
        assert (list(who) if who else None) == case.get("read")
        assert who is None or write_assignee(*who) == case["text"]


def test_the_scripts_of_the_editor_do_the_same() -> None:
    node, _npm = find_node()
    ran = subprocess.run(
        [node, "--input-type=module", "-e", SCRIPT, str(HERE)],
        input=json.dumps(CASES),
        capture_output=True,
        text=True,
        check=True,
        timeout=60,
    )
    found = json.loads(ran.stdout)

    for case, (read, written) in zip(CASES["conditions"], found["conditions"], strict=True):
        clauses = [
            [clause[key] for key in ("variable", "comparison", "value", "kind")]
            for clause in (read or {}).get("clauses", ())
        ]
        assert clauses == case.get("clauses", []), case["text"]
        assert read is None or (read["joint"], written) == (case.get("joint", "and"), case.get("written", case["text"]))
    for case, (read, written) in zip(CASES["dues"], found["dues"], strict=True):
        expected = case["read"], case.get("written", case["text"])
        assert ([read[key] for key in ("kind", "value", "whose", "distance")], written) == expected
    for case, (read, written) in zip(CASES["waits"], found["waits"], strict=True):
        assert (read and [read["days"], read["whole"]], written) == (case.get("read"), case["text"] if read else None)
    for case, (read, written) in zip(CASES["people"], found["people"], strict=True):
        assert (read and [read["role"], read["unit"]], written) == (case.get("read"), case["text"] if read else None)
