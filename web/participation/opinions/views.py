"""The list of a user's consultation rounds, and the overview ("desk") of one round.

An `owner` is the position at another office to which groups of opinions are assigned. Such an office sees only its own
groups.
"""

from __future__ import annotations

from flask import render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import Select, func, select

from saanphaen.web.core.composition import current_or_new_reading, directory, reading
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import load_round_page
from saanphaen.web.participation.opinions.queue import open_task_of_round, steps_left, with_due_date
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.agency_tasks import assigned_offices
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.plans.access.edition_access import reviews_opinions
from saanphaen.workflows.plans.models import Consultation, CycleUnit, Document, OpinionGroup


def _rounds_of_user() -> Select[Consultation, Document, bool]:
    actor = current_user.actor
    visibility = user_visibility()
    is_assigned = Consultation.id.in_(select(OpinionGroup.consultation_id).where(OpinionGroup.owner.in_(actor.groups)))
    is_own_plan = (
        visibility.of_units()
        if reviews_opinions(actor.capacity)
        else Document.unit == (visibility.seat or visibility.home)
    )
    return (
        select(Consultation, Document, is_own_plan.label("own"))
        .join(Document, Document.id == Consultation.document_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(is_own_plan | is_assigned)
    )


def has_consultations() -> bool:
    """Return whether the user may open any round."""
    with current_or_new_reading() as read:
        return bool(read.session.scalar(select(_rounds_of_user().exists())))


@blueprint.get("/opinions")
@signed_in
@describe_route(_l("Consultation rounds"), expect.ANY_USER)
def index() -> str:
    """List the rounds that the user may open, with those in progress first."""
    actor = current_user.actor
    query = _rounds_of_user()
    with reading() as read:
        page = offset_page("page", read.session.scalars(select(func.count()).select_from(query.subquery())).one())
        ordered = query.order_by(Consultation.closed_at.is_not(None), Consultation.id.desc())
        rounds = read.session.execute(ordered.offset(page.offset).limit(PAGE_SIZE)).all()
        progress = listing.answer_progress(
            read.session, [consultation.id for consultation, _plan, is_own in rounds if is_own]
        )
        progress |= listing.answer_progress(
            read.session, [consultation.id for consultation, _plan, is_own in rounds if not is_own], actor.groups
        )
        context = {"rounds": rounds, "part": page, "done": progress, "now": read.now}
        return render_template("opinions/index.html", plan_url_arguments=plan_url_arguments, **context)


@blueprint.get(ROUND)
@signed_in
@describe_route(_l("What is left to do with the opinions of a round"), expect.PLAN_STAFF_AND_REVIEWERS)
def desk(cycle: str, unit: str, number: int) -> str:
    """Show what is left to do in a round, above its topics."""
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number, allow_assigned_office=True)
        session = read.session
        round_ = round_page.round
        counts = None if round_page.owner else tally_opinions(session, round_)
        task = open_task_of_round(read, round_page)
        steps = steps_left(read, round_page, counts)
        next_step = min(steps, key=lambda step: step.is_delegated, default=None)
        page = offset_page("page", listing.count_topics(session, round_, *round_page.readable_group_conditions))
        is_offered = task and task.is_offered_to(current_user.person_id, current_user.actor.groups)
        due_task = None if next_step and next_step.has_own_due_dates else task
        return round_page.render(
            "desk.html",
            heading=with_due_date(next_step.description, round_page, due_task) if next_step else "",
            first=next_step,
            steps=steps,
            counted=counts,
            done=round_page.progress(read),
            topics=listing.list_topics(
                session, round_, *round_page.readable_group_conditions, skip=page.offset, limit=PAGE_SIZE
            ),
            part=page,
            owners={} if round_page.owner else assigned_offices(read, round_),
            task=task,
            task_url=url_for("tasks.show", task_id=task.id) if task and is_offered else "",
            now=read.now,
            working_days=directory().day_counter(session, read.now),
        )
