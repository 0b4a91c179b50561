"""What plans and files of version 1 say about a proposal."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.workflows.plans.content.models import Offer, ProposalTask
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin, PlanFrame
from saanphaen.workflows.plans.content.offers.earlier_reports import reported_basis
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested, Side, new_event
from saanphaen.workflows.plans.content.offers.follow_up import _due_date
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.queries import OfferState, OfferWithState
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.offers.statements import Statement
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.package import AnswerEntry, AnswerOutcome
from saanphaen.workflows.plans.paper_records.exchange.version_1 import infer_answer

NOW = dt.datetime(2027, 1, 4, tzinfo=dt.UTC)
FRAME = PlanFrame(plan="FY/TH-52", unit="TH-52", level="province", first_year=2028, last_year=2032, fiscal_year=2028)


def proposal_after(side, act):
    offer = Offer(id=1, province="TH-52", uid="road", sha256="offered", sent_by="planner")
    event = new_event(offer, side, act, at=NOW, reference="first", target="road")
    return Proposal(Document(unit="TH-52"), [OfferWithState(offer, OfferState.OPEN, None)], [event])


@pytest.mark.parametrize(
    ("side", "act", "source", "expected"),
    [
        (Side.SENDER, ProposalAction.PROPOSE, "", ("own", 500)),
        (Side.SENDER, ProposalAction.PROPOSE, "งบกลุ่มจังหวัด", ("nothing", 0)),
        (Side.RECEIVER, ProposalAction.ACCEPT, "", ("own", 500)),
        (Side.RECEIVER, ProposalAction.ACCEPT, "ขอประสาน กรมชลประทาน", ("other", 0)),
        (Side.RECEIVER, ProposalAction.REFER, "งบกลุ่มจังหวัด", ("other", 0)),
    ],
)
def test_a_total_without_years_is_requested_from_its_source(side, act, source, expected):
    origin = ObjectOrigin(plan=FRAME.plan, edition=1, uid="road")
    project = Item(
        uid="road", body=Project(name="ถนน", stated_total=500).with_typed_text("source", source), derived_from=origin
    )
    requests = PlanRequests(Content(FRAME, [project]))
    proposal = proposal_after(side, act)
    assert (requests.statement(proposal, side).requested, requests.satang(proposal, side)) == expected


@pytest.mark.parametrize("act", [ProposalAction.PROPOSE, ProposalAction.WITHDRAW])
def test_a_copy_from_an_edition_leaves_a_position_that_the_cluster_has_not_seen(act):
    before = proposal_after(Side.SENDER, act)
    copied = Offer(id=2, province="TH-52", uid="road", sha256="copied")
    proposal = replace(before, revisions=[*before.revisions, OfferWithState(copied, OfferState.OPEN, None)])
    entry = AnswerEntry(uid="road", edition=1, name="ถนน", outcome=AnswerOutcome.TAKEN)
    after = replace(proposal, events=[*proposal.events, *infer_answer(proposal, [(copied, entry)], NOW)])
    assert (after.position, after.acceptance.offer_id) == (before.position, copied.id)


@pytest.mark.parametrize(("due", "today", "is_kept"), [(3, 4, False), (4, 4, True), (5, 9, True)])
def test_only_a_change_after_the_due_date_needs_a_new_date(due, today, is_kept):
    task = ProposalTask(kind="disagreement", run="running", due=dt.date(2027, 1, due))
    found = _due_date(task, [proposal_after(Side.RECEIVER, ProposalAction.ACCEPT)], dt.date(2027, 1, today))
    assert found == (task.due if is_kept else None)


@pytest.mark.parametrize(("reason", "file"), [("same", "first"), ("other", "second")])
def test_a_repeated_answer_belongs_to_the_file_that_first_brought_it(reason, file):
    proposal = proposal_after(Side.SENDER, ProposalAction.PROPOSE)
    row = proposal.current.row
    inferred = new_event(row, Side.RECEIVER, ProposalAction.DECLINE, at=NOW, reason="same", file="first")
    sent = new_event(
        row, Side.RECEIVER, ProposalAction.DECLINE, at=NOW, reason=reason, file="second", reference="answer"
    )
    assert replace(proposal, events=[*proposal.events, inferred, sent]).file_of(sent) == file


def with_event(proposal, side, act, **columns):
    number = len(proposal.events)
    event = new_event(proposal.current.row, side, act, at=NOW + dt.timedelta(minutes=number), id=number, **columns)
    return replace(proposal, events=[*proposal.events, event])


def with_reports(proposal, side, targets):
    for number, target in enumerate(targets):
        proposal = with_event(proposal, side, ProposalAction.REPORT, target=target, reference=f"{side} {number}")
    return proposal


def with_inferred_acceptance(proposal):
    return with_event(
        with_event(proposal, Side.RECEIVER, ProposalAction.ACCEPT), Side.RECEIVER, ProposalAction.REPORT, target="own"
    )


@pytest.mark.parametrize(
    ("answer", "reports", "is_open"),
    [
        (ProposalAction.ACCEPT, ["own"], False),
        (ProposalAction.MERGE, ["own"], True),
        (ProposalAction.ACCEPT, ["own", "nothing", "own"], True),
    ],
)
def test_an_explanation_of_inferred_facts_lapses_only_if_they_change(answer, reports, is_open):
    proposal = with_inferred_acceptance(
        with_reports(proposal_after(Side.SENDER, ProposalAction.PROPOSE), Side.SENDER, ["own"])
    )
    proposal = with_event(
        proposal, Side.SENDER, ProposalAction.ACKNOWLEDGE, target="funded_twice", basis=reported_basis(proposal)
    )
    proposal = with_reports(with_event(proposal, Side.RECEIVER, answer, reference="answer"), Side.RECEIVER, reports)
    assert bool(proposal.open_disagreements(Side.SENDER)) == is_open


@pytest.mark.parametrize(("is_deferred", "kinds"), [(False, []), (True, ["funded_by_nobody"])])
def test_money_that_relies_on_an_unanswered_or_deferred_offer_is_not_settled(is_deferred, kinds):
    proposal = proposal_after(Side.SENDER, ProposalAction.PROPOSE)
    proposal = proposal.with_statement(Side.SENDER, Statement(Requested.NOTHING, {}, {2028: 500}))
    if is_deferred:
        proposal = with_event(proposal, Side.RECEIVER, ProposalAction.DEFER, reference="answer")
    assert (proposal.is_settled, proposal.disagreements) == (False, kinds)
