"""Finds the elements of a diagram that are marked as the beginning of a stage.

A stage is a group of consecutive steps in the overview of a diagram. Built-in stages have codes, most of which come
from the stages of a plan's calendar (its schedule). An office can also begin a custom stage by naming it in the
diagram.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final

from saanphaen.engine import Process
from saanphaen.workflows.processes import definitions

NEXT_STAGE_PREFIX: Final = "before_"
"""The start of the ID of a step that was inserted before another one, and so belongs to that step's stage."""
_STAGE_PROPERTY: Final = "saanphaen:stage"
_CUSTOM_NAME_PROPERTY: Final = "saanphaen:stageName"
_MERGED_STAGES: Final[Mapping[str, str]] = {
    "review_decision": "work_plan",
    "analysis": "data_returns",
    "survey": "data_returns",
    "reissue": "planning",
    "closed": "planning",
}
"""The stages of a plan's calendar that an overview shows as part of another."""
_COMMON_PLAN_MARKS: Final = {
    "sign_unchanged": "work_plan",
    "keep_unchanged": "work_plan",
    "must_consult": "consultation",
    "amend": "committee",
    "answer_rejection": "review",
}
_SHIPPED_MARKS: Final[Mapping[str, Mapping[str, str]]] = {
    "provincial-plan": {**_COMMON_PLAN_MARKS, "has_cluster": "cluster_inputs"},
    "cluster-plan": {**_COMMON_PLAN_MARKS, "addendum_arrives": "other_inputs", "record_member_input": "other_inputs"},
    "action-plan": _COMMON_PLAN_MARKS,
    "consultation": {"open": "invitation", "hearing": "hearing", "any_opinions": "answers", "any_answers": "report"},
    "national-review": {
        "plan_settled": "screening",
        "count_settled": "screening",
        "desk_here": "batch",
        "form_bundle": "batch",
        "plans_joined": "batch",
        "bundle": "regional_review",
    },
    "planning-cycle": {"issue": "circular", "planning": "planning"},
    "action-cycle": {"planning": "planning"},
    "follow-up-year": {
        "await_bill": "bill",
        "await_act": "act",
        "await_allotment": "allotment",
        "request_reports": "reports",
        "await_settlement": "settlement",
        "await_expiry": "expiry",
        "await_closing": "closing",
        "results_due": "evaluation",
    },
}
"""Stage codes by process ID and element ID. They are outside the diagrams, so they apply to deployed versions too."""


def overview_code(calendar_stage: str) -> str:
    """Return the stage of the overview that contains a stage of a plan's calendar."""
    return _MERGED_STAGES.get(calendar_stage, calendar_stage)


def declares_stages(process: Process) -> bool:
    """Return whether any element of a diagram is marked as the beginning of a stage."""
    return any(find_stage_marks(process, process.elements))


def find_stage_marks(process: Process, order: Iterable[str]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the codes of built-in stages and the names of custom stages, each by element ID.

    A calendar stage begins only once. A later step with the same mark, such as the correction of a draft, stays in
    the stage that asks for it. A calendar stage that covers the whole diagram does not divide it.
    """
    calendar_stages = set(definitions.stages().values())
    marks = {key: process.elements[key].properties.get(_STAGE_PROPERTY, "").strip() for key in order}
    has_several_stages = len(calendar_stages.intersection(marks.values())) > 1
    shipped = _SHIPPED_MARKS.get(process.id, {})
    codes: dict[str, str] = {}
    names: dict[str, str] = {}
    for element_id, mark in marks.items():
        if name := process.elements[element_id].properties.get(_CUSTOM_NAME_PROPERTY, "").strip():
            names[element_id] = name
        elif element_id in shipped:
            codes[element_id] = shipped[element_id]
        elif mark in calendar_stages and has_several_stages and overview_code(mark) not in codes.values():
            codes[element_id] = overview_code(mark)
    return codes, names
