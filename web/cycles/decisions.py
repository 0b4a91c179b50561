"""The list of what the bodies have decided in a cycle, meeting by meeting."""

from __future__ import annotations

from itertools import groupby
from typing import Final

from flask import render_template, request

from web.core.composition import reading
from web.core.route_guards import signed_in
from web.core.visibility import sight
from web.cycles.views import blueprint, frame_of, read_board
from workflows.plans.cycles import get_cycle
from workflows.plans.queries.answers import answer_to_rejection
from workflows.plans.queries.circulars import circular_of, circulars_to
from workflows.plans.queries.meetings import Listed, decided_in_cycle
from workflows.plans.queries.open_remarks import standings_by_decision
from workflows.plans.states import Body, Outcome

PAGE: Final = 100
_LONGEST_ID: Final = 18


@blueprint.get("/<code>/decisions")
@signed_in
def decisions(code: str) -> str:
    """List the decisions that stand, of all bodies or of one, the last recorded first."""
    named, after = request.args.get("body", ""), request.args.get("before", "")[:_LONGEST_ID]
    body = Body(named) if named in set(Body) else None
    before = int(after) if after.isdecimal() else None
    with reading() as read:
        read_board(read, code)
        cycle = get_cycle(read.session, code)
        found = decided_in_cycle(read.session, cycle, sight(), body=body, before=before, limit=PAGE + 1)
        return render_template(
            "cycles/decisions.html",
            **frame_of(read, code),
            meetings=[list(same) for _meeting, same in groupby(found[:PAGE], key=_meeting_of)],
            circulars={
                one.decision.id: circular_of(one.decision, circulars_to(read, one.instance_id))
                for one in found[:PAGE]
                if one.decision.body == Body.CABINET
            },
            answers={
                one.decision.id: answer_to_rejection(read, one.instance_id, recorded_in=one.task_id)
                for one in found[:PAGE]
                if one.decision.outcome == Outcome.REJECT and one.instance_id
            },
            standings=standings_by_decision(
                read.session, {one.unit for one in found}, [one.decision.id for one in found]
            ),
            bodies=list(Body),
            body=body,
            is_first=before is None,
            following=found[PAGE - 1].decision.id if len(found) > PAGE else None,
        )


def _meeting_of(one: Listed) -> tuple[object, ...]:
    decision = one.decision
    return (decision.body, decision.capacity, decision.meeting_no, decision.meeting_date or decision.at.date())
