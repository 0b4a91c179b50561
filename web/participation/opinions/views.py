"""The rounds of a person, and the desk of one: what is left, by when, and the way to the next thing to do."""

from __future__ import annotations

from flask import render_template, url_for
from flask_login import current_user
from sqlalchemy import func, select

from web.core.composition import directory, reading
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import open_round
from web.participation.opinions.queue import by_when, steps_left, task_of
from web.plans.working_copy import place_of
from workflows.participation.opinions import listing
from workflows.participation.opinions.answers.agency_tasks import owners_of
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.plans.access.edition_access import looks_from_above
from workflows.plans.models import Consultation, CycleUnit, Document, OpinionGroup


@blueprint.get("/opinions")
@signed_in
def index() -> str:
    """List the rounds that somebody may open, those at work first."""
    actor, seen = current_user.actor, sight()
    given = Consultation.id.in_(select(OpinionGroup.consultation_id).where(OpinionGroup.owner.in_(actor.groups)))
    own = seen.of_units() if looks_from_above(actor.capacity) else Document.unit == (seen.seat or seen.home)
    wanted = (
        select(Consultation, Document, own.label("own"))
        .join(Document, Document.id == Consultation.document_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(own | given)
    )
    with reading() as read:
        part = offset_page("page", read.session.scalars(select(func.count()).select_from(wanted.subquery())).one())
        ordered = wanted.order_by(Consultation.closed_at.is_not(None), Consultation.id.desc())
        rounds = read.session.execute(ordered.offset(part.offset).limit(PAGE_SIZE)).all()
        done = listing.progress(read.session, [one.id for one, _plan, is_own in rounds if is_own])
        done |= listing.progress(read.session, [one.id for one, _plan, is_own in rounds if not is_own], actor.groups)
        shown = {"rounds": rounds, "part": part, "done": done, "now": read.now}
        return render_template("opinions/index.html", place_of=place_of, **shown)


@blueprint.get(ROUND)
@signed_in
def desk(cycle: str, unit: str, number: int) -> str:
    """Say what is left to do in a round, above its topics."""
    with reading() as read:
        opened = open_round(read, cycle, unit, number, or_owner=True)
        session, round_ = read.session, opened.round
        counted, task = None if opened.owner else tally(session, round_), task_of(read, opened)
        steps = steps_left(read, opened, counted)
        first = min(steps, key=lambda one: one.is_delegated, default=None)
        part = offset_page("page", listing.count_topics(session, round_, *opened.own_groups))
        is_offered = task and task.is_offered_to(current_user.person_id, current_user.actor.groups)
        return opened.render(
            "desk.html",
            heading=by_when(first.words, opened, task) if first else "",
            first=first,
            steps=steps,
            counted=counted,
            done=opened.progress(read),
            topics=listing.topics(session, round_, *opened.own_groups, skip=part.offset, limit=PAGE_SIZE),
            part=part,
            owners={} if opened.owner else owners_of(read, round_),
            task=task,
            task_url=url_for("tasks.show", task_id=task.id) if task and is_offered else "",
            now=read.now,
            working_days=directory().day_counter(session, read.now),
        )
