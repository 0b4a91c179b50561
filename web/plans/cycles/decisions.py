"""The page that lists the decisions of a planning cycle by meeting, below the remarks that are still open.

A body is a committee or signer, and a circular is the official letter that reports the Cabinet's decision.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import Final

from flask import render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import mask_for_partner_by_key
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.plans.cycles.remarks import read_open_remarks
from saanphaen.web.plans.cycles.views import blueprint, cycle_header_context, read_board
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.queries.rejection_answers import answer_to_rejection
from saanphaen.workflows.plans.queries.review.circulars import circular_number_for_decision, circulars_to
from saanphaen.workflows.plans.queries.review.meetings import ListedDecision, decided_in_cycle
from saanphaen.workflows.plans.queries.review.open_remarks import remark_statuses_by_decision
from saanphaen.workflows.plans.schedule.cycles import get_cycle, plan_key

DECISIONS_PER_PAGE: Final = 100


class DecisionQuery(Query):
    """The body whose decisions are listed."""

    body = OneOf(DecisionBody)


@blueprint.get("/<code>/decisions")
@signed_in
@describe_route(_l("What was decided in a cycle"), expect.CYCLE_VIEWERS)
def decisions(code: str) -> str:
    """List the valid decisions of all bodies or of one, most recently recorded first."""
    before = int_cursor("before")
    body = DecisionQuery().body
    with reading() as read:
        units = {row.unit for row in read_board(read, code).rows}
        cycle = get_cycle(read.session, code)
        entries = decided_in_cycle(
            read.session, cycle, user_visibility(), body=body, before=before, limit=DECISIONS_PER_PAGE + 1
        )
        entries, pagination = cursor_page("before", entries, DECISIONS_PER_PAGE, lambda entry: entry.decision.id)
        entries = [mask_for_partner_by_key(read, plan_key(code, entry.unit), entry) for entry in entries]
        return render_template(
            "cycles/decisions.html",
            **cycle_header_context(read, code),
            remarks=read_open_remarks(read, cycle, units),
            meetings=_by_meeting(entries),
            circulars={
                entry.decision.id: circular_number_for_decision(entry.decision, circulars_to(read, entry.instance_id))
                for entry in entries
                if entry.decision.body == DecisionBody.CABINET
            },
            rejection_answers={
                entry.decision.id: mask_for_partner_by_key(
                    read,
                    plan_key(code, entry.unit),
                    answer_to_rejection(read, entry.instance_id, recorded_in=entry.task_id),
                )
                for entry in entries
                if entry.decision.outcome == DecisionOutcome.REJECT and entry.instance_id
            },
            remark_statuses=remark_statuses_by_decision(
                read.session, {entry.unit for entry in entries}, [entry.decision.id for entry in entries]
            ),
            bodies=list(DecisionBody),
            body=body,
            pagination=pagination,
        )


def _by_meeting(entries: Iterable[ListedDecision]) -> list[list[ListedDecision]]:
    """Group decisions by meeting, even if other decisions were recorded between them."""
    meetings: dict[tuple[object, ...], list[ListedDecision]] = defaultdict(list)
    for entry in entries:
        decision = entry.decision
        day = decision.meeting_date or day_of(decision.at)
        meetings[decision.body, decision.capacity, meeting_number(decision.meeting_no), day].append(entry)
    return list(meetings.values())
