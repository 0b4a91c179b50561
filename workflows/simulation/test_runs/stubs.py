"""Stubs for the service tasks of a test run, in which no plan or cycle exists.

Each stub returns a small sample result with the same structure as the real one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from typing import Final

from engine import HandlerContext, TaskHandler, Variables
from workflows.budget.action_plans.process.handlers import positions_in
from workflows.core.form_values import text
from workflows.organization.geography import clusters
from workflows.plans.models import Document
from workflows.plans.states import Level

PROVINCE: Final = "TH-52"
CLUSTER: Final = "NU1"
_COLLECTS: Final = dt.timedelta(days=30)  # how long a cluster's inputs are collected
_AGENCY: Final = {"unit": "TH-52-AGRI", "role": "agency", "name": "สำนักงานเกษตรจังหวัด", "sector": "regional"}
_REVIEW: Final = {"body": "cabinet", "outcome": "approve", "comment": None, "final": True, "fix_by": None}
_SUBMISSION: Final = {"edition": 1, "missing": [], "unchanged": False}

Answers = Callable[[Variables], Mapping[str, object]]

MESSAGES: Final[Mapping[str, Mapping[str, object]]] = {
    "plan-submitted": {"submission": _SUBMISSION},
    "review-outcome": {"review": _REVIEW},
    "cluster-input": {"projects": "โครงการตัวอย่าง", "summary": "สรุปตัวอย่าง"},
}
"""Sample payloads of the messages that the shipped processes exchange."""


class StandIns:
    """The task handlers of one test run. They have no effect outside it."""

    def __init__(self, chosen: Mapping[str, Mapping[str, object]] | None = None) -> None:
        """Create the handlers. `chosen` holds the results that the user wants instead of the samples, by step."""
        self._chosen = chosen or {}
        self._cut_off: dt.datetime | None = None
        self.given: dict[str, Mapping[str, object]] = {}
        """The latest result of each step, by element ID."""

    def table(self) -> dict[str, TaskHandler]:
        """Return a handler for every built-in job type."""
        return {
            **{job_type: self._handler(stub) for job_type, stub in _ANSWERS.items()},
            "cluster.read_cut_off": lambda context: self.answer(context.element_id, self._read_cut_off(context)),
        }

    def answer(self, element_id: str, example: Mapping[str, object]) -> Mapping[str, object]:
        """Record and return a step's result, which is the user's choice or else the sample."""
        self.given[element_id] = self._chosen.get(element_id, example)
        return self.given[element_id]

    def _handler(self, stub: Answers) -> TaskHandler:
        return lambda context: self.answer(context.element_id, stub(context.variables))

    def _read_cut_off(self, context: HandlerContext) -> Mapping[str, object]:
        self._cut_off = self._cut_off or context.now + _COLLECTS
        return {"cut_off": {"at": self._cut_off, "passed": context.now >= self._cut_off}}


def _nothing(_variables: Variables) -> Mapping[str, object]:
    return {}


def _always(**result: object) -> Answers:
    """Return a stub that always gives the same result."""
    return lambda _variables: result


def _opened(variables: Variables) -> Mapping[str, object]:
    member = {"unit": PROVINCE, "name": "ลำปาง", "input_key": f"{text(variables, 'plan_key')}/{PROVINCE}"}
    return {"agencies": [_AGENCY], "members": [member], "external_members": [], "external_cluster": None}


def _action_opened(variables: Variables) -> Mapping[str, object]:
    unit = text(variables, "plan_key").rpartition("/")[2]
    return positions_in(Document(unit=unit, level=Level.CLUSTER if unit in clusters() else Level.PROVINCE))


def _issued(variables: Variables) -> Mapping[str, object]:
    cycle = text(variables, "cycle")
    cluster = {"unit": CLUSTER, "plan_key": f"{cycle}/{CLUSTER}", "name": "แผนพัฒนากลุ่มจังหวัดตัวอย่าง"}
    province = {"unit": PROVINCE, "plan_key": f"{cycle}/{PROVINCE}", "name": "แผนพัฒนาจังหวัดตัวอย่าง"}
    return {"provinces": [province | {"cluster_key": cluster["plan_key"]}], "clusters": [cluster]}


def _sent_to_cluster(variables: Variables) -> Mapping[str, object]:
    key = f"{text(variables, 'plan_key')}/{PROVINCE}"
    return {"cluster_input": {"unit": PROVINCE, "name": "ลำปาง", "late": False, "key": key}}


def _plan(variables: Variables) -> dict[str, object]:
    plan = {"plan_key": f"{text(variables, 'cycle')}/{PROVINCE}", "unit": PROVINCE, "name": "แผนพัฒนาจังหวัดตัวอย่าง"}
    return {**plan, "edition": 1, "usual": "approve_with_observations"}


def _bundle(variables: Variables) -> Mapping[str, object]:
    return {"bundle": 1, "by_letter": False, "awaited": [{**_plan(variables), "screened": False, "status": "รอแผน"}]}


def _regions(variables: Variables) -> Mapping[str, object]:
    return {"regions": [{"unit": "NORTH", "plans": [_plan(variables)], "missing": []}], "more": False}


def _formed(variables: Variables) -> Mapping[str, object]:
    return {"number": 1, "body": "regional_subcommittee", "regions": _regions(variables)["regions"]}


def _outcomes(variables: Variables) -> Mapping[str, object]:
    plan = _plan(variables)
    notification = {"plan_key": plan["plan_key"], "unit": plan["unit"], "review": _REVIEW}
    return {"told": [notification], "forwarded": [plan], "settled": [{"plan_key": plan["plan_key"]}], "again": []}


_OPINION: Final = {"id": 1, "speaker": "ภาคประชาสังคม", "on_what": "ร่างแผน", "text": "ความเห็นตัวอย่าง"}
_GUEST: Final = {"id": 1, "sector_name": "ส่วนราชการในจังหวัด", "name": _AGENCY["name"], "status": None}
_ANSWERS: Final[Mapping[str, Answers]] = {
    "cycle.set_calendar": _nothing,
    "cycle.record_decision": _nothing,
    "cycle.issue": _issued,
    "cycle.apply_reissue": _always(calendar=[]),
    "cycle.close": _nothing,
    "action.open": _action_opened,
    "action.ask_agencies": lambda variables: {"agencies": [] if variables.get("asks_agencies") is False else [_AGENCY]},
    "plan.open": _opened,
    "plan.ask_agencies": _always(agencies=[_AGENCY]),
    "plan.keep_return": _nothing,
    "plan.record_decision": _nothing,
    "plan.submit": _always(submission=_SUBMISSION),
    "plan.keep_unchanged": _always(submission={"edition": None, "missing": [], "unchanged": True}),
    "plan.note_outcome": _nothing,
    "plan.end": _nothing,
    "plan.announce": _nothing,
    "cluster.submit_input": _sent_to_cluster,
    "cluster.close_inputs": _always(inputs=[{"province": "ลำปาง", "projects": "โครงการตัวอย่าง"}], missing=[]),
    "cluster.settle_addendum": _nothing,
    "consultation.open": _always(consultation=1, suggested=[{"sector": "regional", "name": _AGENCY["name"]}]),
    "consultation.invite": _always(participants=[_AGENCY], invited=[_GUEST]),
    "consultation.keep_opinions": _nothing,
    "consultation.keep_minutes": lambda variables: {"minutes": variables.get("minutes"), "unanswered": [_OPINION]},
    "consultation.count_opinions": _always(open_until=None, opinion_count=1, unanswered=1),
    "consultation.close_answers": _always(must_amend=False, opinion_count=1),
    "consultation.publish": _nothing,
    "consultation.keep_answers": _always(must_amend=False),
    "consultation.close": _nothing,
    "review.open_bundle": _bundle,
    "progress.request": _always(next_check=None),
    "review.log_arrival": _always(arrival=_SUBMISSION | {"settled": False, "objection": False, "recorders": None}),
    "review.record_screening": _always(review=_REVIEW | {"final": False}),
    "review.record_letter": _always(review=_REVIEW),
    "review.place": _always(place={"formed": None, "turn": None}),
    "review.form_bundle": lambda variables: {"formed": _formed(variables), "more": False},
    "review.agenda": lambda variables: {"plans": [_plan(variables)], "ends": True},
    "review.make_bundle": _regions,
    "review.national_item": lambda variables: {"plans": [_plan(variables)]},
    "review.record": _outcomes,
    "review.count_rest": _always(more=False),
}
