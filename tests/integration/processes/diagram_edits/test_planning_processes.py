"""Every common edit of a planning process is either refused with its reason, or a case runs to its end under it."""

from __future__ import annotations

from contextlib import closing
from dataclasses import replace
from itertools import filterfalse

import pytest

from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.editions.lifecycle import committee_of, signer_of
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Consultation,
    Cycle,
    CycleDue,
    DataReturn,
    Decision,
    Document,
    Invitation,
    Opinion,
)
from saanphaen.workflows.plans.states import (
    CycleKind,
    CycleState,
    DecisionSubject,
    DocumentState,
    InputState,
    PlanLevel,
    ReviewStage,
)
from tests.support.processes.approver_pages import ApproverPages, is_approval_after_task
from tests.support.processes.diagram_edits import APPROVAL, edits_of, is_accepted
from tests.support.processes.planning_cases import CLUSTER, LATECOMER, NATION, NEIGHBOUR, PROVINCE, PlanningCase, Route
from tests.support.speedups.sampling import IN_FULL, sample_cases

_NO_CHANGE = {"decide_review": ("no_change", "no_change")}
_RETURNS = {"committee_resolution": ("return",), "record_letter": ("defer", "return")}
_REJECTIONS = {
    "record_letter": ("reject",) * 3,
    "cabinet_resolution": ("reject",) * 3,
    "answer_rejection": ("revise", "object", "end", "end"),
}
_PROVINCE = Route()
_CLUSTER = Route((CLUSTER,), CLUSTER)
_ACTION = Route(kind=CycleKind.ACTION_PLAN)
_NATION = Route(serves=NATION)
_BOTH = Route((CLUSTER, PROVINCE), NATION)
ROUTES = {
    "unchanged": replace(_PROVINCE, outcomes=_NO_CHANGE),
    "criteria": replace(_NATION, announced=False, outcomes=_NO_CHANGE, reschedulings=True),
    "revised": _PROVINCE,
    "new": replace(_PROVINCE, kind=CycleKind.NEW_PLAN),
    "call": replace(_PROVINCE, has_call=True),
    "returned": replace(_PROVINCE, outcomes=_RETURNS, late=(("record_letter", PROVINCE),)),
    "silent agency": replace(_PROVINCE, late=(("return_data", PROVINCE),)),
    "rejected": replace(_NATION, outcomes=_REJECTIONS),
    "cluster unchanged": replace(_CLUSTER, outcomes=_NO_CHANGE),
    "cluster revised": _CLUSTER,
    "cluster new": replace(_CLUSTER, kind=CycleKind.NEW_PLAN),
    "cluster returned": replace(_CLUSTER, outcomes=_RETURNS, late=(("record_letter", CLUSTER),)),
    "cluster rejected": replace(_CLUSTER, outcomes=_REJECTIONS),
    "input": _BOTH,
    "addendum": replace(_BOTH, late=(("cluster_input", PROVINCE), ("draft", CLUSTER))),
    "national": _NATION,
    "national returned": replace(
        _NATION,
        outcomes={
            "screen": ("return",),
            "regional_review": ("defer", "return"),
            "policy_resolution": ("defer",),
            "cabinet_resolution": ("defer",),
        },
    ),
    "second bundle": Route((PROVINCE, NEIGHBOUR), NATION, late=(("draft", NEIGHBOUR),)),
    "third bundle": Route(
        (PROVINCE, NEIGHBOUR, LATECOMER),
        NATION,
        outcomes={"decide_review": ("revise", "revise", "no_change")},
        late=(("draft", NEIGHBOUR), ("sign_unchanged", LATECOMER)),
    ),
    "joined": replace(
        _NATION, joining=(NEIGHBOUR, CLUSTER), outcomes={"decide_review": ("revise", *["no_change"] * 2)}
    ),
    "action": replace(_ACTION, reschedulings=True),
    "action returned": replace(_ACTION, outcomes=_RETURNS, late=(("record_letter", PROVINCE),)),
    "action silent agency": replace(_ACTION, late=(("propose", PROVINCE),)),
    "action rejected": replace(_ACTION, outcomes=_REJECTIONS),
    "action joined": replace(_ACTION, serves=NATION, joining=(NEIGHBOUR,)),
}
_AFTER_REJECTION = "answer_rejection objected end_plan ended_told"
_AFTER_RETURN = "amend answer_postponement correct note_outcome"
USUAL_ROUTES = {
    "consultation": "new",
    "provincial-plan": "revised",
    "cluster-plan": "cluster revised",
    "external-review": "returned",
    "national-review": "national",
    "planning-cycle": "unchanged",
    "action-plan": "action",
    "action-cycle": "action",
}
OTHER_ROUTES = {
    "provincial-plan": {
        "unchanged": "sign_unchanged keep_unchanged",
        "new": "consult",
        "call": "collect_proposals",
        "silent agency": "close_collection",
        "returned": _AFTER_RETURN,
        "rejected": _AFTER_REJECTION,
        "input": "cluster_input send_input",
    },
    "cluster-plan": {
        "cluster unchanged": "sign_unchanged keep_unchanged unchanged",
        "cluster new": "consult",
        "cluster returned": _AFTER_RETURN,
        "cluster rejected": _AFTER_REJECTION,
        "input": "gather input_arrives",
        "addendum": "close_gathering close_inputs addendum_arrives settle_addendum keep_addendum",
    },
    "national-review": {
        "revised": "review_by_letter",
        "national returned": "tell_screening own_bundle tell_regional next_regional tell_policy next_policy tell_others"
        " next_cabinet",
        "second bundle": "close_intake",
        "third bundle": "next_opens",
        "joined": "count_settled",
    },
    "planning-cycle": {
        "criteria": "draft_criteria keep_calendar criteria_resolution record_criteria cabinet_criteria record_cabinet"
        " circular apply_reissue",
        "joined": "cluster_plans joined_provinces joined_clusters",
    },
    "action-plan": {
        "action silent agency": "close_collection",
        "action returned": _AFTER_RETURN,
        "action rejected": _AFTER_REJECTION,
    },
    "action-cycle": {"action joined": "joined_plans"},
}
"""The steps that the usual route of their process does not pass or does not put to use, by the route that does."""
UNEDITED_ROUTES = ("unchanged", "silent agency", "cluster returned", "national returned", "action returned")
"""The shortest route, a late answer, and a return in each other kind of review. The sweep of edits plays the rest."""
EDITS = [edit for process_id in PLANNING_CYCLE_PROCESSES for edit in edits_of(process_id)]
_NATIONAL_STEPS = {
    DecisionBody.CENTRAL_TEAM: ("screen",),
    DecisionBody.REGIONAL_SUBCOMMITTEE: ("regional_review",),
    DecisionBody.POLICY_COMMITTEE: ("policy_resolution",),
    DecisionBody.CABINET: ("cabinet_resolution", "record_letter"),
}


def route_of(edit):
    others = OTHER_ROUTES.get(edit.process_id, {})
    return next((name for name, steps in others.items() if edit.step in steps.split()), USUAL_ROUTES[edit.process_id])


def open_case(folder, route):
    database = folder / "case.db"
    database.touch()
    return closing(PlanningCase(f"sqlite:///{database}", folder, ROUTES[route]))


@pytest.mark.parametrize("route", ROUTES if IN_FULL else UNEDITED_ROUTES)
def test_a_route_passes_the_steps_that_are_edited_on_it(tmp_path, route):
    with open_case(tmp_path, route) as case:
        case.run()

        check_record(case)
        assert {(edit.process_id, edit.step) for edit in EDITS if route_of(edit) == route} <= entered_steps(case)


SAMPLED_EDITS = [
    *sample_cases(filter(is_approval_after_task, EDITS), "approvals after tasks", every=31),
    *sample_cases(filterfalse(is_approval_after_task, EDITS), "planning edits", every=67),
]


@pytest.mark.parametrize("edit", SAMPLED_EDITS, ids=str)
def test_an_edit_is_refused_or_a_case_runs_to_its_end(tmp_path, edit):
    """After a person's task, the approver must also see its answers, and a return must restore them."""
    with open_case(tmp_path, route_of(edit)) as case:
        if not is_accepted(case.engine, edit):
            return
        if is_approval_after_task(edit):
            case.pages = ApproverPages(case.engine, case.url, tmp_path, edit)
        case.run()

        check_record(case)
        check_approval(case, edit)


def check_approval(case, edit):
    if edit.kind.startswith("approve"):
        approvals = [answer for answer in case.answered if answer.name == APPROVAL]
        assert [answer.outcome for answer in approvals[:2]] == ["return", "approve"]
        assert {answer.position.partition("@")[0] for answer in approvals} == {edit.approver}


def entered_steps(case):
    with case.engine.reading() as read:
        instances = read.instances.find(limit=100)
    return {
        (instance.process_id, entry.element_id)
        for instance in instances
        for entry in case.engine.history(instance.id, limit=10_000)
    }


def check_record(case):
    assert [(incident.element_id, incident.message) for incident in case.engine.incidents()] == []
    assert case.running() == []
    check_cycle(case)
    plans = case.rows(Document)
    assert {plan.unit for plan in plans} == {*case.route.units, *case.route.joining}
    for plan in plans:
        check_end(case, plan)
        check_decisions(case, plan)
        check_inputs(case, plan)
        check_consultation(case, plan)


def check_cycle(case):
    (cycle,) = case.rows(Cycle)
    assert cycle.state == CycleState.CLOSED
    assert case.rows(CycleDue), "The cycle has no calendar."
    if case.outcomes("circular", NATION) or case.outcomes("adopt_criteria", NATION):
        assert cycle.circular_number
    for body, step in (
        (DecisionBody.POLICY_COMMITTEE, "criteria_resolution"),
        (DecisionBody.CABINET, "cabinet_criteria"),
    ):
        assert recorded(case, None, body, DecisionSubject.CRITERIA) in taken(case, NATION, step)


def check_end(case, plan):
    assert plan.process_instance_id is not None
    assert plan.review_stage == ReviewStage.FINAL
    if case.outcomes("decide_review", plan.unit)[-1:] == ["no_change"]:
        assert plan.state == DocumentState.UNCHANGED
        assert plan.submission_number
    elif case.outcomes("answer_rejection", plan.unit)[-1:] == ["end"]:
        assert plan.state == DocumentState.REJECTED
    else:
        assert plan.state == DocumentState.ANNOUNCED
        assert plan.announced_on
        signature, approval = (last_decision(case, plan, body) for body in (signer_of(plan), DecisionBody.CABINET))
        assert last_decision(case, plan, committee_of(plan)).outcome == "approve"
        assert (signature.outcome, approval.outcome) == ("sign", "approve")
        assert signature.edition_number == approval.edition_number
        assert signature.id < approval.id


def check_decisions(case, plan):
    """Every decision that a body took is on record, once."""
    assert recorded(case, plan, committee_of(plan), DecisionSubject.REVIEW) in taken(case, plan.unit, "decide_review")
    assert recorded(case, plan, committee_of(plan)) in taken(case, plan.unit, "committee_resolution")
    for body, steps in _NATIONAL_STEPS.items():
        assert recorded(case, plan, body) in taken(case, plan.unit, *steps), body


def check_inputs(case, plan):
    returns = [row for row in case.rows(DataReturn, document_id=plan.id) if row.returned_at]
    assert bool(returns) == bool(case.outcomes("return_data", plan.unit))
    assert bool(case.rows(ClusterInput, province=plan.unit)) == bool(case.outcomes("cluster_input", plan.unit))
    if plan.level == PlanLevel.CLUSTER and case.outcomes("settle_addendum", plan.unit):
        assert {row.state for row in case.rows(ClusterInput)} == {InputState.ACCEPTED}


def check_consultation(case, plan):
    rounds = case.rows(Consultation, document_id=plan.id)
    assert bool(rounds) == (case.route.kind is CycleKind.NEW_PLAN)
    for held in rounds:
        assert all((held.letter_number, held.held_on, held.published_at, held.closed_at))
        assert case.rows(Invitation, consultation_id=held.id)
        opinions = case.rows(Opinion, consultation_id=held.id)
        assert {opinion.way for opinion in opinions} >= {"meeting"}
        assert bool(case.outcomes("give_opinion", plan.unit)) == any(opinion.way != "meeting" for opinion in opinions)
        assert all(opinion.disposition for opinion in opinions)


def taken(case, unit, *steps):
    """Return the outcomes of these steps, with and without the one that an inserted approval has returned.

    That one is on record only if the approval comes after the step that stores it.
    """
    answers = [answer for answer in case.answered if answer.name == APPROVAL or answer.unit == unit]
    returned = [answer.name == APPROVAL and answer.outcome == "return" for answer in answers[1:]]
    pairs = [pair for pair in zip(answers, [*returned, False], strict=False) if pair[0].step in steps]
    return [answer.outcome for answer, _ in pairs], [answer.outcome for answer, is_returned in pairs if not is_returned]


def recorded(case, plan, body, subject=DecisionSubject.PLAN):
    decisions = case.rows(Decision, document_id=plan and plan.id, body=body, subject=subject)
    return [decision.outcome for decision in decisions]


def last_decision(case, plan, body):
    return case.rows(Decision, document_id=plan.id, body=body, subject=DecisionSubject.PLAN)[-1]
