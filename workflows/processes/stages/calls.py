"""Finds the processes that a diagram calls, for the overview that groups a diagram's steps into stages."""

from __future__ import annotations

from saanphaen.engine import ElementKind, Process
from saanphaen.workflows.processes.stages.division import DiagramStage


def called_processes(process: Process) -> dict[str, str]:
    """Return the process ID of each call activity, unless an expression chooses it for each case."""
    calls = ((element.id, element.call.process_id) for element in process.elements.values() if element.call)
    return {element_id: called.text for element_id, called in calls if not called.is_feel}


def sole_call_activity(process: Process, stage: DiagramStage) -> str | None:
    """Return the call activity of a stage that has no other work. Such a stage opens as the called diagram."""
    elements = (process.elements[key] for key in stage.elements)
    steps = [element for element in elements if not element.kind.endswith(("Event", "Gateway"))]
    return steps[0].id if [step.kind for step in steps] == [ElementKind.CALL_ACTIVITY] else None
