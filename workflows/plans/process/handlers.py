"""Maps service task types to domain functions, which run in the engine's transaction.

A handler's result becomes process variables. A cycle is one round of planning, in which each province or cluster writes
a plan (`Document`) in numbered editions. In national review, the intake collects submitted plans into batches, which
the diagrams call "bundles". A body is a committee or official who decides.
"""

from __future__ import annotations

from functools import partial

from sqlalchemy.orm import Session

from saanphaen.engine import BpmnError, HandlerContext, TaskHandler, before_commit
from saanphaen.workflows.core.form_values import code, mapping, number, text
from saanphaen.workflows.notifications.new_tasks import record_sent_back
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.content.offers.follow_up import follow_changed_money
from saanphaen.workflows.plans.data_requests import inputs
from saanphaen.workflows.plans.declarations import HandlerResult
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.editions.printed_documents import queue_signed_documents
from saanphaen.workflows.plans.editions.submission_package import build_submission_package
from saanphaen.workflows.plans.handover.ranked_list_sealing import resolved_edition
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.process import plan_endings
from saanphaen.workflows.plans.review import batches, decisions
from saanphaen.workflows.plans.review import national_review as review
from saanphaen.workflows.plans.review.decision_sources import (
    decision_with_source,
    ensure_authorised_once,
    ensure_decided,
    ensure_decided_by,
)
from saanphaen.workflows.plans.review.delivery import deliver
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.plans.signing.decision_authority import ensure_review_recorded
from saanphaen.workflows.plans.states import CycleState, DecisionSubject, DocumentState, PlanLevel


class Handlers:
    """The service task handlers of the built-in diagrams. `table` maps task types to them."""

    def __init__(self, parties: Parties) -> None:
        self._parties = parties

    def table(self) -> dict[str, TaskHandler]:
        """Return every handler by the type that diagrams use."""
        return {
            "cycle.set_calendar": self.set_calendar,
            "cycle.record_decision": self.record_criteria,
            "cycle.issue": self.issue,
            "cycle.apply_reissue": self.apply_rescheduling,
            "cycle.close": self.close_cycle,
            "plan.open": self.open_plan,
            "plan.ask_agencies": self.ask_agencies,
            "plan.keep_return": self.store_agency_data,
            "plan.record_decision": self.record_decision,
            "plan.submit": self.submit,
            "plan.keep_unchanged": self.keep_unchanged,
            "plan.note_outcome": self.note_outcome,
            "plan.end": self.end_plan,
            "plan.announce": self.announce,
            "cluster.submit_input": self.submit_input,
            "cluster.read_cut_off": self.read_cut_off,
            "cluster.close_inputs": self.close_inputs,
            "cluster.settle_addendum": self.settle_addendum,
            "review.open_bundle": self.open_batch,
            "review.log_arrival": self.log_arrival,
            "review.record_screening": self.record_screening,
            "review.place": self.place,
            "review.form_bundle": self.close_intake,
            "review.agenda": self.agenda,
            "review.make_bundle": self.group_batch_by_region,
            "review.national_item": self.national_item,
            "review.record": self.record_outcomes,
            "review.count_rest": self.check_remaining_plans,
        }

    # --- the cycle

    def set_calendar(self, context: HandlerContext) -> HandlerResult:
        """Store the calendar from the criteria, and return it with its dates moved off holidays."""
        cycle = _get_cycle(context)
        if cycle.state != CycleState.CLOSED:  # A cycle that reopens for a cancelled plan keeps its calendar.
            cycles.set_calendar(context.session, cycle, mapping(context.variables.get("criteria")).get("calendar"))
        return {"calendar": cycles.calendar_rows(context.session, cycle)}

    def record_criteria(self, context: HandlerContext) -> HandlerResult:
        """Record what a national body decided on the criteria."""
        target = decisions.DecisionTarget(
            cycle=_get_cycle(context),
            body=code(DecisionBody, context.headers["body"]),
            subject=DecisionSubject.CRITERIA,
        )
        _record_decision(context, target)
        return None

    def issue(self, context: HandlerContext) -> HandlerResult:
        """Record the circular that announces the cycle, and open the plans of all units."""
        cycle = _get_cycle(context)
        opened = cycles.issue(context.session, cycle, context.variables.get("circular"))
        return cycles.plans_to_start(context.session, cycle, opened)

    def apply_rescheduling(self, context: HandlerContext) -> HandlerResult:
        """Return the current calendar to the process."""
        return {"calendar": cycles.calendar_rows(context.session, _get_cycle(context))}

    def close_cycle(self, context: HandlerContext) -> HandlerResult:
        """Close the cycle."""
        cycles.close(context.session, _get_cycle(context))
        return None

    # --- a plan

    def open_plan(self, context: HandlerContext) -> HandlerResult:
        """Open a plan, and return the agencies to ask for data or, for a cluster, its member provinces."""
        cycle, document = _get_cycle_and_plan(context)
        lifecycle.open_document(context.session, document, instance_id=context.instance_id, now=context.now)
        if document.level == PlanLevel.CLUSTER:
            external = inputs.external_members(context.session, cycle, document)
            return {
                "members": inputs.list_member_provinces(context.session, cycle, document),
                "external_members": [{"unit": member.unit, "name": member.name} for member in external],
            }
        cluster = inputs.external_cluster(context.session, document, context.now)
        return {**mapping(self.ask_agencies(context)), "external_cluster": cluster}

    def ask_agencies(self, context: HandlerContext) -> HandlerResult:
        """Request data from the agencies that owe it today. Offices may have been added since the plan opened."""
        _, document = _get_cycle_and_plan(context)
        parties = self._parties.owing_data(context.session, document.unit, context.now)
        agencies = [party.row() for party in parties]
        inputs.ask_for_data(context.session, document, agencies)
        return {"agencies": agencies}

    def store_agency_data(self, context: HandlerContext) -> HandlerResult:
        """Store an agency's data.

        If the diagram skipped the agency's task, the agency counts as not having answered.
        """
        _, document = _get_cycle_and_plan(context)
        unit = text(mapping(context.variables.get("agency")), "unit")
        agency_data = context.variables.get("returned")
        if agency_data is not None:
            inputs.save_data_return(context.session, document, unit, agency_data, actor=context.actor, now=context.now)
        return None

    def record_decision(self, context: HandlerContext) -> HandlerResult:
        """Record a committee's resolution on a plan."""
        cycle, document = _get_cycle_and_plan(context)
        subject = code(DecisionSubject, context.headers.get("subject", DecisionSubject.PLAN))
        edition_number = number(context.variables, "edition") if subject is DecisionSubject.PLAN else None
        body = code(DecisionBody, context.headers["body"])
        # The committee's resolution on an action plan seals its edition, so the process must be given the number.
        seals_edition = document.is_action_plan and body in {
            DecisionBody.PROVINCE_COMMITTEE,
            DecisionBody.CLUSTER_COMMITTEE,
        }
        if seals_edition:
            body = lifecycle.committee_of(document)
            edition_number = resolved_edition(context.session, document)
        edition = (
            lifecycle.get_edition(context.session, document, edition_number) if edition_number is not None else None
        )
        _record_decision(
            context,
            decisions.DecisionTarget(cycle=cycle, body=body, subject=subject, document=document, edition=edition),
        )
        return {"edition": edition_number} if seals_edition else None

    def submit(self, context: HandlerContext) -> HandlerResult:
        """Submit a signed plan for national review. Raise a BPMN error if the package lacks the plan book."""
        cycle, document = _get_cycle_and_plan(context)
        edition = lifecycle.get_edition(context.session, document, _edition_number(context) or 0)
        target = decisions.DecisionTarget(
            cycle=cycle, body=lifecycle.signer_of(document), document=document, edition=edition
        )
        signer = ensure_decided(context, target)
        package = build_submission_package(context.session, document, edition)
        if not package.has_plan:
            raise BpmnError("package_incomplete", "Expected the plan itself in the package, but there is no file.")
        signature = context.variables.get("signature")
        is_skipped = mapping(signature).get("outcome") == DecisionOutcome.SKIPPED
        decision_values = dict(mapping(signature)) | ({} if is_skipped else {"outcome": DecisionOutcome.SIGN})
        decisions.record_decision(context.session, target, decision_values, actor=signer, now=context.now)
        lifecycle.submit(context.session, document, edition, signature, now=context.now)
        queue_signed_documents(context.session, edition, context.now)
        before_commit(
            context.session, (follow_changed_money, document.id), partial(follow_changed_money, plan=document)
        )
        if document.level == PlanLevel.CLUSTER:
            inputs.carry_over_inputs_after_sealing(context.session, document, now=context.now)
        return {"submission": {"edition": edition.number, "missing": list(package.missing), "unchanged": False}}

    def keep_unchanged(self, context: HandlerContext) -> HandlerResult:
        """Keep the plan in force for this cycle."""
        _, document = _get_cycle_and_plan(context)
        ensure_authorised_once(context, document, lambda _step: document.state == DocumentState.UNCHANGED)
        lifecycle.keep_unchanged(context.session, document, context.variables.get("signature"), now=context.now)
        plan_endings.finalise_ended_plan(context.session, document, self._parties, actor=context.actor, now=context.now)
        return {"submission": {"edition": None, "missing": [], "unchanged": True}}

    def note_outcome(self, context: HandlerContext) -> HandlerResult:
        """Apply a national body's decision to the plan."""
        _, document = _get_cycle_and_plan(context)
        review = mapping(context.variables.get("review"))
        ensure_review_recorded(context.session, document, review)
        # Without this header, a rejection ends the plan.
        can_answer_rejection = context.headers.get("rejection") == "answered"
        decisions.note_outcome(context.session, document, review, can_answer_rejection=can_answer_rejection)
        plan_endings.finalise_ended_plan(context.session, document, self._parties, actor=context.actor, now=context.now)
        if (outcome := review.get("outcome")) == DecisionOutcome.RETURN or (
            can_answer_rejection and outcome == DecisionOutcome.REJECT
        ):
            record_sent_back(context, text(review, "comment"), rejected=outcome == DecisionOutcome.REJECT)
        return None

    def end_plan(self, context: HandlerContext) -> HandlerResult:
        """End a rejected plan whose unit neither revises it nor objects."""
        _, document = _get_cycle_and_plan(context)
        lifecycle.end_rejected_plan(context.session, document)
        plan_endings.finalise_ended_plan(context.session, document, self._parties, actor=context.actor, now=context.now)
        return None

    def announce(self, context: HandlerContext) -> HandlerResult:
        """Publish the approved plan."""
        _, document = _get_cycle_and_plan(context)
        ensure_authorised_once(context, document, lambda _step: document.state == DocumentState.ANNOUNCED)
        lifecycle.announce(context.session, document, context.variables.get("announcement"))
        plan_endings.finalise_ended_plan(context.session, document, self._parties, actor=context.actor, now=context.now)
        return None

    # --- the cluster's inputs

    def submit_input(self, context: HandlerContext) -> HandlerResult:
        """Send a province's input to its cluster."""
        cycle, document = _get_cycle_and_plan(context)
        form_values = context.variables.get("input")
        cluster_input = inputs.submit_input(
            context.session, cycle, document, form_values, actor=context.actor, now=context.now
        )
        return {"cluster_input": cluster_input}

    def read_cut_off(self, context: HandlerContext) -> HandlerResult:
        """Return the current cut-off date."""
        cycle, document = _get_cycle_and_plan(context)
        return {"cut_off": inputs.read_cut_off(context.session, cycle, document, now=context.now)}

    def close_inputs(self, context: HandlerContext) -> HandlerResult:
        """Close the cluster's intake, and return the provinces whose input is missing."""
        cycle, document = _get_cycle_and_plan(context)
        return inputs.close_inputs(context.session, cycle, document, now=context.now)

    def settle_addendum(self, context: HandlerContext) -> HandlerResult:
        """Record the cluster's decision on a late input."""
        _, document = _get_cycle_and_plan(context)
        inputs.settle_addendum(context.session, document, context.variables.get("addendum"), now=context.now)
        return None

    # --- the national review

    def open_batch(self, context: HandlerContext) -> HandlerResult:
        """Open the next batch."""
        return review.open_bundle(context.session, _get_cycle(context))

    def log_arrival(self, context: HandlerContext) -> HandlerResult:
        """Record that a submitted plan has arrived."""
        cycle, document = _get_cycle_and_plan(context)
        submission = context.variables.get("submission")
        arrival = review.log_arrival(context.session, cycle, document, submission, actor=context.actor, now=context.now)
        return {"arrival": arrival}

    def record_screening(self, context: HandlerContext) -> HandlerResult:
        """Record the central team's result."""
        cycle, document = _get_cycle_and_plan(context)
        review_message = review.record_screening(
            context.session,
            cycle,
            document,
            context.variables.get("arrival"),
            decision_with_source(context),
            actor=ensure_decided_by(context, DecisionBody.CENTRAL_TEAM, document),
            now=context.now,
        )
        return {"review": review_message}

    def place(self, context: HandlerContext) -> HandlerResult:
        """Return where a screened plan goes next."""
        return {"place": batches.assign_to_batch(context.session, *_get_cycle_and_plan(context))}

    def close_intake(self, context: HandlerContext) -> HandlerResult:
        """Close the intake, and send the screened plans to the regional subcommittees."""
        return batches.close_intake(context.session, _get_cycle(context), now=context.now)

    def agenda(self, context: HandlerContext) -> HandlerResult:
        """Return the plans of a batch that are on a body's agenda."""
        body = code(DecisionBody, context.headers["body"])
        return batches.agenda(context.session, _get_cycle(context), context.variables.get("formed"), body)

    def group_batch_by_region(self, context: HandlerContext) -> HandlerResult:
        """Group the batch by region."""
        return review.make_bundle(context.session, _get_cycle(context))

    def national_item(self, context: HandlerContext) -> HandlerResult:
        """Create the single agenda item that covers all plans."""
        return review.national_item(context.session, _get_cycle(context))

    def record_outcomes(self, context: HandlerContext) -> HandlerResult:
        """Record a body's outcome for each plan."""
        body = code(DecisionBody, context.headers["body"])
        cycle = _get_cycle(context)
        decided = deliver(context, cycle, body, partial(plan_endings.allows_rejection_answer, context))
        # Without this header, a postponed plan goes to the next batch.
        defers_to_next_meeting = context.headers.get("postponed") == "next_meeting"
        results = batches.meeting_results if defers_to_next_meeting else review.meeting_results
        return results(context.session, cycle, body, decided)

    def check_remaining_plans(self, context: HandlerContext) -> HandlerResult:
        """Return whether plans remain for a later batch."""
        return review.count_rest(context.session, _get_cycle(context))


def _get_cycle(context: HandlerContext) -> Cycle:
    return cycles.get_cycle(context.session, text(context.variables, "cycle"))


def _get_cycle_and_plan(context: HandlerContext) -> tuple[Cycle, Document]:
    document = lifecycle.get_document(context.session, text(context.variables, "plan_key"))
    return _cycle_of(context.session, document), document


def _cycle_of(session: Session, document: Document) -> Cycle:
    cycle = session.get(Cycle, document.cycle_id)
    assert cycle is not None
    return cycle


def _edition_number(context: HandlerContext) -> int | None:
    return number(context.variables, "edition")


def _record_decision(context: HandlerContext, target: decisions.DecisionTarget) -> None:
    decisions.record_decision(
        context.session, target, decision_with_source(context), actor=ensure_decided(context, target), now=context.now
    )
