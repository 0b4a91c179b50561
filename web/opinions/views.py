"""The rounds of a person, and the desk of one: what is left, by when, and the way to the next thing to do."""

from __future__ import annotations

from typing import Final, NamedTuple

from flask import render_template, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from sqlalchemy import func, select

from engine import Task, TaskFilter
from web.core.composition import Reading, directory, reading
from web.core.route_guards import signed_in
from web.core.visibility import sight
from web.opinions.blueprint import ROUND, blueprint
from web.opinions.opened import Opened, open_round
from web.plans.workspace import place_of
from web.staffing.paging import AT_ONCE, part_of
from web.text.formatting import weekday_date
from workflows.opinions import listing
from workflows.opinions.arranging import BY_OBJECT
from workflows.opinions.effects import without_effect
from workflows.opinions.gate import Tally, tally
from workflows.opinions.listing import WAITS
from workflows.opinions.owners import owners_of
from workflows.plans.documents import drafters_of
from workflows.plans.models import Consultation, CycleUnit, Document, OpinionGroup
from workflows.plans.reach import looks_from_above

_SETTLING: Final = frozenset({"answer", "amend_draft", "publish_answers"})
"""The steps by whose due date the register has to be in order."""


class Step(NamedTuple):
    """Something that is left to do."""

    words: str
    button: str
    url: str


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
        part = part_of("page", read.session.scalars(select(func.count()).select_from(wanted.subquery())).one())
        ordered = wanted.order_by(Consultation.closed_at.is_not(None), Consultation.id.desc())
        rounds = read.session.execute(ordered.offset(part.skip).limit(AT_ONCE)).all()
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
        part = part_of("page", listing.count_topics(session, round_, *opened.own_groups))
        is_offered = task and task.is_offered_to(current_user.person_id, current_user.actor.groups)
        return opened.render(
            "desk.html",
            heading=by_when(steps[0].words, opened, task) if steps else "",
            steps=steps,
            counted=counted,
            done=opened.progress(read),
            by_object=listing.count(session, round_, *BY_OBJECT)[0] if opened.may_work else 0,
            topics=listing.topics(session, round_, *opened.own_groups, skip=part.skip, limit=AT_ONCE),
            part=part,
            owners={} if opened.owner else owners_of(read, round_),
            task=task,
            task_url=url_for("tasks.show", task_id=task.id) if task and is_offered else "",
            veiled=opened.veil(read),
            now=read.now,
            working_days=directory().day_counter(session, read.now),
        )


def task_of(read: Reading, opened: Opened) -> Task | None:
    """Return the open task of an owner, else that of the drafters in the run of the round."""
    round_ = opened.round
    if opened.owner:
        return owners_of(read, round_)[opened.owner].task
    if round_.is_final or (run := round_.consultation.process_instance_id) is None:
        return None
    wanted = TaskFilter(instance_id=str(run), candidate_groups=[drafters_of(round_.document)])
    return next(iter(read.tasks.find(wanted, limit=1)), None)


def by_when(left: str, opened: Opened, task: Task | None) -> str:
    """Return what is left with the day by which it is due, where there is one yet."""
    if task is None or task.due_at is None or not (opened.owner or task.element_id in _SETTLING):
        return left
    return str(_("%(left)s, by %(day)s", left=left, day=weekday_date(task.due_at)))


def topics_left(count: int) -> str:
    """Say how many groups wait for their answer."""
    return str(ngettext("%(count)s topic left to answer", "%(count)s topics left to answer", count, count=f"{count:,}"))


def steps_left(read: Reading, opened: Opened, counted: Tally | None) -> list[Step]:
    """Return what is left, in the order in which it is done; an owner has no tally, and only answers."""
    session, round_, steps = read.session, opened.round, []
    if not round_.is_final:
        if counted and (n := counted.held):
            left = ngettext("%(n)s held opinion to review", "%(n)s held opinions to review", n, n=f"{n:,}")
            steps.append(Step(left, _("Review held opinions"), opened.url("held")))
        if counted and (n := counted.unsorted):
            left = ngettext("%(n)s opinion left to sort", "%(n)s opinions left to sort", n, n=f"{n:,}")
            steps.append(Step(left, _("Sort into topics"), opened.url("sort")))
        for first in listing.topics(session, round_, WAITS, *opened.own_groups, limit=1):
            left = topics_left(listing.count_topics(session, round_, WAITS, *opened.own_groups))
            steps.append(Step(left, _("Answer the next topic"), opened.url("group", group_id=first.id)))
        if counted and counted.taken and (n := len(without_effect(session, round_))):
            left = ngettext("%(num)d accepted topic shows no effect", "%(num)d accepted topics show no effect", n)
            steps.append(Step(left, _("Record the effects"), opened.url("effects")))
    if counted and round_.consultation.window_opens_at and (n := counted.unreleased):
        left = ngettext("%(n)s text is not published yet", "%(n)s texts are not published yet", n, n=f"{n:,}")
        steps.append(Step(left, _("Publish texts"), opened.url("release")))
    return steps
