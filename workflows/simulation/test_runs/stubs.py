"""Stubs for the service tasks of a test run, in which no plan or cycle exists.

A test run tries out a draft of a process on a temporary store. Each stub returns a small sample result with the same
structure as the real handler's. The keys of the results are the variable names that the shipped diagrams use, in which
a `bundle` is a batch of plans under national review.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from typing import Final, NamedTuple

from saanphaen.engine import HandlerContext, TaskHandler, Variables
from saanphaen.workflows.budget.action_plans.process.handlers import position_variables
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.job_types import NOTIFY, PLAN_FACTS, PLAN_TOTAL
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.notifications.notify_step import recipient_positions
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel

# Lampang
PROVINCE: Final = "TH-52"
# the group of provinces to which Lampang belongs
CLUSTER: Final = "NU1"
_COLLECTION_PERIOD: Final = dt.timedelta(days=30)  # how long a cluster's inputs are collected
SAMPLE_TOTAL: Final = 500_000_000
_AGENCY: Final = {"unit": "TH-52-AGRI", "role": "agency", "name": "สำนักงานเกษตรจังหวัด", "sector": "regional"}
_REVIEW: Final = {"body": "cabinet", "outcome": "approve", "comment": None, "final": True, "fix_by": None}
_SUBMISSION: Final = {"edition": 1, "missing": [], "unchanged": False}

Stub = Callable[[Variables], Mapping[str, object]]

MESSAGES: Final[Mapping[str, Mapping[str, object]]] = {
    "plan-submitted": {"submission": _SUBMISSION},
    "review-outcome": {"review": _REVIEW},
    "cluster-input": {"projects": "โครงการตัวอย่าง", "summary": "สรุปตัวอย่าง"},
}
"""Sample payloads of the messages that the shipped processes exchange."""


class StepNotice(NamedTuple):
    """What a notify step would have sent."""

    at: dt.datetime
    text: str
    positions: list[str]


class StubHandlers:
    """The task handlers of one test run. They have no effect outside it."""

    def __init__(self, chosen: Mapping[str, Mapping[str, object]] | None = None) -> None:
        """Create the handlers. `chosen` holds the results that the user wants instead of the samples, by step."""
        self._chosen = chosen or {}
        self._cut_off: dt.datetime | None = None
        self.results_by_element: dict[str, Mapping[str, object]] = {}
        """The latest result of each step, by element ID."""
        self.notices: list[StepNotice] = []

    def table(self) -> dict[str, TaskHandler]:
        """Return a handler for every built-in job type."""
        return {
            **{job_type: self._handler(stub) for job_type, stub in _STUBS.items()},
            NOTIFY: self._record_notice,
            "cluster.read_cut_off": lambda context: self.answer(context.element_id, self._read_cut_off(context)),
        }

    def answer(self, element_id: str, example: Mapping[str, object]) -> Mapping[str, object]:
        """Record and return a step's result, which is the user's choice or else the sample."""
        self.results_by_element[element_id] = self._chosen.get(element_id, example)
        return self.results_by_element[element_id]

    def _handler(self, stub: Stub) -> TaskHandler:
        return lambda context: self.answer(context.element_id, stub(context.variables))

    def _record_notice(self, context: HandlerContext) -> None:
        positions = sorted(recipient_positions(context))
        self.notices.append(StepNotice(context.now, context.headers.get("text", ""), positions))

    def _read_cut_off(self, context: HandlerContext) -> Mapping[str, object]:
        """Return the date on which the cluster stops waiting for input. The first call fixes that date."""
        self._cut_off = self._cut_off or context.now + _COLLECTION_PERIOD
        return {"cut_off": {"at": self._cut_off, "passed": context.now >= self._cut_off}}


def _empty_result(_variables: Variables) -> Mapping[str, object]:
    return {}


def _always(**result: object) -> Stub:
    """Return a stub that always gives the same result."""
    return lambda _variables: result


def _stub_open_plan(variables: Variables) -> Mapping[str, object]:
    member = {"unit": PROVINCE, "name": "ลำปาง", "input_key": f"{text(variables, 'plan_key')}/{PROVINCE}"}
    return {"agencies": [_AGENCY], "members": [member], "external_members": [], "external_cluster": None}


def _stub_open_action_plan(variables: Variables) -> Mapping[str, object]:
    unit = text(variables, "plan_key").rpartition("/")[2]
    return position_variables(
        Document(unit=unit, level=PlanLevel.CLUSTER if unit in clusters() else PlanLevel.PROVINCE)
    )


def _stub_issue_cycle(variables: Variables) -> Mapping[str, object]:
    cycle = text(variables, "cycle")
    cluster = {"unit": CLUSTER, "plan_key": f"{cycle}/{CLUSTER}", "name": "แผนพัฒนากลุ่มจังหวัดตัวอย่าง"}
    province = {"unit": PROVINCE, "plan_key": f"{cycle}/{PROVINCE}", "name": "แผนพัฒนาจังหวัดตัวอย่าง"}
    return {"provinces": [province | {"cluster_key": cluster["plan_key"]}], "clusters": [cluster]}


def _stub_submit_input(variables: Variables) -> Mapping[str, object]:
    key = f"{text(variables, 'plan_key')}/{PROVINCE}"
    return {"cluster_input": {"unit": PROVINCE, "name": "ลำปาง", "late": False, "key": key}}


def _sample_plan(variables: Variables) -> dict[str, object]:
    plan = {"plan_key": f"{text(variables, 'cycle')}/{PROVINCE}", "unit": PROVINCE, "name": "แผนพัฒนาจังหวัดตัวอย่าง"}
    return {**plan, "edition": 1, "usual": "approve_with_observations"}


def _stub_open_batch(variables: Variables) -> Mapping[str, object]:
    return {
        "bundle": 1,
        "by_letter": False,
        "awaited": [{**_sample_plan(variables), "screened": False, "status": "รอแผน"}],
    }


def _stub_make_batch(variables: Variables) -> Mapping[str, object]:
    return {"regions": [{"unit": "NORTH", "plans": [_sample_plan(variables)], "missing": []}], "more": False}


def _sample_batch(variables: Variables) -> Mapping[str, object]:
    return {"number": 1, "body": "regional_subcommittee", "regions": _stub_make_batch(variables)["regions"]}


def _stub_record_review(variables: Variables) -> Mapping[str, object]:
    """Return an approving review. `told` lists the plans to notify, and `forwarded` those for the next body."""
    plan = _sample_plan(variables)
    notification = {"plan_key": plan["plan_key"], "unit": plan["unit"], "review": _REVIEW}
    return {"told": [notification], "forwarded": [plan], "settled": [{"plan_key": plan["plan_key"]}], "again": []}


_OPINION: Final = {"id": 1, "speaker": "ภาคประชาสังคม", "on_what": "ร่างแผน", "text": "ความเห็นตัวอย่าง"}
_GUEST: Final = {"id": 1, "sector_name": "ส่วนราชการในจังหวัด", "name": _AGENCY["name"], "status": None}
_STUBS: Final[Mapping[str, Stub]] = {
    PLAN_FACTS: lambda variables: {PLAN_TOTAL: variables.get(PLAN_TOTAL, SAMPLE_TOTAL)},
    "cycle.set_calendar": _empty_result,
    "cycle.record_decision": _empty_result,
    "cycle.issue": _stub_issue_cycle,
    "cycle.apply_reissue": _always(calendar=[]),
    "cycle.close": _empty_result,
    "action.open": _stub_open_action_plan,
    "action.ask_agencies": lambda variables: {"agencies": [] if variables.get("asks_agencies") is False else [_AGENCY]},
    "plan.open": _stub_open_plan,
    "plan.ask_agencies": _always(agencies=[_AGENCY]),
    "plan.keep_return": _empty_result,
    "plan.record_decision": _empty_result,
    "plan.submit": _always(submission=_SUBMISSION),
    "plan.keep_unchanged": _always(submission={"edition": None, "missing": [], "unchanged": True}),
    "plan.note_outcome": _empty_result,
    "plan.end": _empty_result,
    "plan.announce": _empty_result,
    "cluster.submit_input": _stub_submit_input,
    "cluster.close_inputs": _always(inputs=[{"province": "ลำปาง", "projects": "โครงการตัวอย่าง"}], missing=[]),
    "cluster.settle_addendum": _empty_result,
    "consultation.open": _always(consultation=1, suggested=[{"sector": "regional", "name": _AGENCY["name"]}]),
    "consultation.invite": _always(participants=[_AGENCY], invited=[_GUEST]),
    "consultation.keep_opinions": _empty_result,
    "consultation.keep_minutes": lambda variables: {"minutes": variables.get("minutes"), "unanswered": [_OPINION]},
    "consultation.count_opinions": _always(open_until=None, opinion_count=1, unanswered=1),
    "consultation.close_answers": _always(must_amend=False, opinion_count=1),
    "consultation.publish": _empty_result,
    "consultation.keep_answers": _always(must_amend=False),
    "consultation.close": _empty_result,
    "review.open_bundle": _stub_open_batch,
    "progress.request": _always(next_check=None),
    "review.log_arrival": _always(arrival=_SUBMISSION | {"settled": False, "objection": False, "recorders": None}),
    "review.record_screening": _always(review=_REVIEW | {"final": False}),
    "review.record_letter": _always(review=_REVIEW),
    "review.place": _always(place={"formed": None, "turn": None}),
    "review.form_bundle": lambda variables: {"formed": _sample_batch(variables), "more": False},
    "review.agenda": lambda variables: {"plans": [_sample_plan(variables)], "ends": True},
    "review.make_bundle": _stub_make_batch,
    "review.national_item": lambda variables: {"plans": [_sample_plan(variables)]},
    "review.record": _stub_record_review,
    "review.count_rest": _always(more=False),
}
