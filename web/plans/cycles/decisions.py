"""The list of what the bodies have decided in a cycle, meeting by meeting."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import Final

from flask import render_template, request

from web.core.composition import reading
from web.core.pagination import cursor_page, int_cursor
from web.core.permissions.partner_masking import under_key
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.plans.cycles.views import blueprint, frame_of, read_board
from workflows.organization.bodies import Body, Outcome
from workflows.plans.queries.rejection_answers import answer_to_rejection
from workflows.plans.queries.review.circulars import circular_of, circulars_to
from workflows.plans.queries.review.meetings import Listed, decided_in_cycle
from workflows.plans.queries.review.open_remarks import standings_by_decision
from workflows.plans.rules.meeting_numbers import meeting_number
from workflows.plans.schedule.cycles import get_cycle, plan_key

PAGE: Final = 100


@blueprint.get("/<code>/decisions")
@signed_in
def decisions(code: str) -> str:
    """List the decisions that stand, of all bodies or of one, the last recorded first."""
    named, before = request.args.get("body", ""), int_cursor("before")
    body = Body(named) if named in set(Body) else None
    with reading() as read:
        read_board(read, code)
        cycle = get_cycle(read.session, code)
        found = decided_in_cycle(read.session, cycle, sight(), body=body, before=before, limit=PAGE + 1)
        found, pagination = cursor_page("before", found, PAGE, lambda one: one.decision.id)
        found = [under_key(read, plan_key(code, one.unit), one) for one in found]
        return render_template(
            "cycles/decisions.html",
            **frame_of(read, code),
            meetings=_by_meeting(found),
            circulars={
                one.decision.id: circular_of(one.decision, circulars_to(read, one.instance_id))
                for one in found
                if one.decision.body == Body.CABINET
            },
            answers={
                one.decision.id: under_key(
                    read, plan_key(code, one.unit), answer_to_rejection(read, one.instance_id, recorded_in=one.task_id)
                )
                for one in found
                if one.decision.outcome == Outcome.REJECT and one.instance_id
            },
            standings=standings_by_decision(
                read.session, {one.unit for one in found}, [one.decision.id for one in found]
            ),
            bodies=list(Body),
            body=body,
            pagination=pagination,
        )


def _by_meeting(listed: Iterable[Listed]) -> list[list[Listed]]:
    """Return the decisions of each meeting together, also where others were recorded between them."""
    meetings: dict[tuple[object, ...], list[Listed]] = defaultdict(list)
    for one in listed:
        said = one.decision
        day = said.meeting_date or said.at.date()
        meetings[said.body, said.capacity, meeting_number(said.meeting_no), day].append(one)
    return list(meetings.values())
