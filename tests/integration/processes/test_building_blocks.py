"""Each ready-made diagram fragment validates and runs to completion in an empty process."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import DiagramSteps, EngineConfig, InstanceState, Ports, Rehearsal, validate
from saanphaen.web.processes.editor.building_blocks import READY_BLOCKS
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.install import rules
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.processes.building_block_runs import Weekdays, play_pieces


def _process(*names: str) -> dict[str, bytes]:
    """Return a new process into which pieces were put one after another."""
    ((file, content),) = new_diagram("ทดสอบ").items()
    place = "start"
    forms: dict[str, bytes] = {}
    for name in names:
        steps = DiagramSteps(content, file)
        steps.insert(READY_BLOCKS[name].content, place)
        content = steps.written()
        forms |= READY_BLOCKS[name].forms
        place = next(way.id for way in DiagramSteps(content).steps()[0].ways)
    return {file: content, **forms}


@pytest.mark.parametrize("names", [*((name,) for name in READY_BLOCKS), tuple(READY_BLOCKS)], ids="+".join)
@pytest.mark.parametrize("first", ["approve", "return"])
def test_a_piece_in_a_blank_process_is_whole_and_runs_to_its_end(names: tuple[str, ...], first: str) -> None:
    files = _process(*names)

    assert [(found.rule, found.element_id, found.message) for found in validate(files, rules=rules()).problems] == []
    state, unasked = play_pieces(files, first)

    assert state is InstanceState.COMPLETED
    amended = {task for task in unasked if task.startswith("amend")}
    assert unasked <= (amended if first == "approve" else set()), "every step was somebody's work"


@pytest.mark.parametrize(
    ("begun", "goes_on"),
    [("2026-01-05", "2026-02-05"), ("2026-01-08", "2026-02-10")],  # day 30 is a Wednesday; a Saturday
)
def test_a_statutory_period_is_over_after_its_last_working_day(begun: str, goes_on: str) -> None:
    begin = dt.datetime.fromisoformat(f"{begun}T10:00:00+07:00")
    ports = Ports(calendar=Weekdays(), working_days=Weekdays())

    files, config = _process("statutory-period"), EngineConfig(zone=BANGKOK)
    play = Rehearsal(files, now=begin, ports=ports, config=config).start({"unit": "TH-52"})

    assert play.engine.earliest_due() == dt.datetime.fromisoformat(f"{goes_on}T00:00:00+07:00")
