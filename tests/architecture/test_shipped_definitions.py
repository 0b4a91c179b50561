"""Every shipped diagram is valid, documented and fully drawn, and every shipped form can be rendered."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from lxml import etree

from saanphaen.engine.validation import Known, validate
from saanphaen.web.core.task_forms import parse_form
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.install import rules
from saanphaen.workflows.plans.commands import RESCHEDULED_MESSAGE
from saanphaen.workflows.plans.process.join_open_cycle import PLANS_JOINED, UNITS_JOINED
from saanphaen.workflows.processes.definitions import bundle, stages

FOLDER = Path(__file__).resolve().parents[2] / "workflows" / "processes" / "definitions"
BPMN = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
DI = "{http://www.omg.org/spec/BPMN/20100524/DI}"
ACTS = ("userTask", "serviceTask", "callActivity", "sendTask", "receiveTask")


def tree(process_id: str) -> etree._ElementTree:
    return etree.parse(FOLDER / f"{process_id}.bpmn")


def test_all_shipped_diagrams_pass_validation_without_a_warning() -> None:
    files: dict[str, bytes] = {}
    for process_id in PLANNING_CYCLE_PROCESSES:
        files |= bundle(process_id)

    found = validate(
        files, rules=rules(), known=Known(messages=frozenset({RESCHEDULED_MESSAGE, UNITS_JOINED, PLANS_JOINED}))
    )

    assert [(p.file, p.element_id, p.rule, p.message) for p in found.problems] == []


def test_all_shipped_files_are_in_a_bundle() -> None:
    used = {name for process_id in PLANNING_CYCLE_PROCESSES for name in bundle(process_id)}

    assert used == {path.name for path in FOLDER.iterdir() if path.suffix in (".bpmn", ".dmn", ".form")}


@pytest.mark.parametrize("process_id", PLANNING_CYCLE_PROCESSES)
def test_every_act_is_explained_and_belongs_to_a_stage(process_id: str) -> None:
    for act in ACTS:
        for node in tree(process_id).iter(f"{BPMN}{act}"):
            documentation = node.findtext(f"{BPMN}documentation") or ""
            assert len(documentation) > 20, node.get("id")
            if act == "userTask":
                assert "ที่มา:" not in documentation, node.get("id")
                assert (process_id, str(node.get("id"))) in stages(), node.get("id")


@pytest.mark.parametrize("process_id", PLANNING_CYCLE_PROCESSES)
def test_every_element_and_flow_is_drawn(process_id: str) -> None:
    root = tree(process_id)
    drawn = {node.get("bpmnElement") for node in root.iter(f"{DI}BPMNShape", f"{DI}BPMNEdge")}
    process = root.find(f"{BPMN}process")
    assert process is not None
    for node in process.iter(f"{BPMN}*"):
        name = etree.QName(node).localname
        if re.search("(Task|Event|Gateway|Activity|Process|Flow)$", name) and name != "process":
            assert node.get("id") in drawn, node.get("id")


@pytest.mark.parametrize("path", sorted(FOLDER.glob("*.form")), ids=lambda path: path.stem)
def test_every_form_can_be_shown(path: Path) -> None:
    form = parse_form(path.read_bytes())

    assert form.id == path.stem


def test_a_meeting_is_recorded_by_its_number_only() -> None:
    forms = [parse_form(path.read_bytes()) for path in FOLDER.rglob("*.form")]
    groups = [field for form in forms for field in form.fields]
    asked = [field for group in groups for field in (group, *group.children) if field.key == "meeting_no"]
    typed = ["3/2569", "๓/๒๕๖๙", "พิเศษ 1/2569", "ครม. 38/2569", "3", "3/2026", "10 มิ.ย. 2568"]

    assert len(asked) >= 8
    for field in asked:
        assert [text for text in typed if field.pattern is None or field.pattern.matches(text)] == typed[:3]
