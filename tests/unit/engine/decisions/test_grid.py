"""Editing a decision table as a grid changes only the edited parts of the DMN file."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from lxml import etree

from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.decisions import DecisionGrids, Grid, GridColumn, GridRule, new_decision
from tests.support.environment.reference_data import files_or_skip
from tests.unit.engine.decisions.models import ask, decision, dmn, input_data, literal, needs, read, table

TABLE = table(["amount", "kind"], ["who"], [["< 10", '"a"', '"head"'], ["-", "-", '"governor"']], policy="FIRST")
FILE = dmn(
    '<!-- ours --><extensionElements><x:y xmlns:x="urn:x" z="1"/></extensionElements>'
    + input_data("amount", "number")
    + decision("level", TABLE, needs=needs("input:amount"))
    + decision("twice", literal("amount * 2"), needs=needs("input:amount"))
)


def canonical(data: bytes) -> bytes:
    """Return a file without blanks between its elements, and without the ids that opening it gives."""
    root = etree.fromstring(data, etree.XMLParser(remove_blank_text=True))
    for xml in root.iter("{*}input", "{*}output", "{*}rule", "{*}inputEntry", "{*}outputEntry"):
        xml.attrib.pop("id", None)
    return etree.tostring(root, method="c14n")


def written(grids: DecisionGrids, grid: Grid) -> str:
    grids.write(grid)
    return grids.written().decode()


@pytest.mark.parametrize("path", files_or_skip("conformance/dmn-tck/**/*.dmn"), ids=lambda path: path.stem)
def test_files_of_the_conformance_kit_survive_being_written_back(path: Path) -> None:
    data = path.read_bytes()
    grids = DecisionGrids(data, path.name)
    for grid in grids.grids():
        grids.write(grid)

    assert canonical(grids.written()) == canonical(data)


def test_a_grid_shows_the_table_and_names_what_it_cannot_show() -> None:
    grids = DecisionGrids(FILE)
    (grid,) = grids.grids()

    assert (grid.id, grid.hit_policy, [column.text for column in grid.inputs]) == (
        "_level",
        "FIRST",
        ["amount", "kind"],
    )
    assert [rule.inputs for rule in grid.rules] == [("< 10", '"a"'), ("-", "-")]
    assert grids.others() == ("twice",)


def test_columns_and_rules_are_added_moved_and_taken_out_with_their_cells() -> None:
    grids = DecisionGrids(FILE)
    (grid,) = grids.grids()
    amount, kind = grid.inputs
    first, last = grid.rules
    new = GridColumn(label="ปี", text="year", type="number")

    grids.write(
        replace(
            grid,
            inputs=(kind, new, amount),
            rules=(
                replace(last, inputs=("", "", ""), remark="ที่เหลือ"),
                GridRule(inputs=("", "> 2570", ""), outputs=('"cabinet"',)),
                replace(first, inputs=('"a"', "", "< 10")),
            ),
        )
    )
    text = grids.written()

    (again,) = DecisionGrids(text).grids()
    assert [column.text for column in again.inputs] == ["kind", "year", "amount"]
    assert [(rule.inputs, rule.remark) for rule in again.rules] == [
        (("-", "-", "-"), "ที่เหลือ"),
        (("-", "> 2570", "-"), ""),
        (('"a"', "-", "< 10"), ""),
    ]
    assert again.rules[0].id == last.id
    assert b"<!-- ours -->" in text
    assert b'z="1"' in text
    assert ask(read(text), "level", {"amount": 5, "kind": "a", "year": 1}).value == "governor"
    assert ask(read(text), "twice", {"amount": 5}).value == 10


def test_a_problem_is_told_at_its_cell() -> None:
    grids = DecisionGrids(FILE)
    (grid,) = grids.grids()
    first, last = grid.rules
    files = read(written(grids, replace(grid, rules=(first, replace(last, outputs=('"open',))))).encode())

    (problem,) = [problem for problem in files.problems if problem.severity == "error"]

    assert grids.place_of(problem.element_id or "") == (last.id, grid.outputs[0].id)
    assert grids.place_of("table") == grids.place_of("nobody") == ("", "")


def test_a_new_decision_is_dmn_15_and_decides_once_it_has_rules() -> None:
    grids = DecisionGrids(new_decision("who", 'Who "signs" & <why>'))
    (grid,) = grids.grids()
    text = written(
        grids,
        replace(
            grid,
            inputs=(GridColumn(text="อำเภอ", type="string"),),
            outputs=(GridColumn(text="ผู้ลงนาม", type="string", values='"ผู้ว่า","นายอำเภอ"'),),
            rules=(GridRule(inputs=('"เมือง"',), outputs=('"ผู้ว่า"',)),),
        ),
    )

    assert 'xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/"' in text
    assert ask(read(text.encode()), "who", {"อำเภอ": "เมือง"}).value == "ผู้ว่า"
    assert grid.name == 'Who "signs" & <why>'


@pytest.mark.parametrize("data", [b"", b"<a/>", b'<definitions xmlns="urn:x"/>'])
def test_what_is_no_dmn_is_refused(data: bytes) -> None:
    with pytest.raises(UnreadableXml):
        DecisionGrids(data)
