"""What was said in a round beyond the first page, which stands on the page of the plan."""

from __future__ import annotations

from flask import render_template, request
from flask_login import current_user
from sqlalchemy import ColumnElement

from web.core.composition import Reading, reading
from web.core.pagination import cursor_page, int_cursor
from web.core.permissions.partner_masking import as_read, is_partner
from web.core.permissions.route_guards import signed_in
from web.plans.plan_page.page import visible_document
from web.plans.views import blueprint
from workflows.organization.positions.capacities import split_capacity
from workflows.plans.models import Document, Opinion
from workflows.plans.queries.consultation_opinions import FROM_TASKS, PAGE, OpinionView, for_a_partner, spoken_in
from workflows.plans.queries.rounds import ConsultationView, consultations_of
from workflows.plans.schedule.cycles import plan_key


@blueprint.get("/<cycle>/<unit>/spoken")
@signed_in
def spoken(cycle: str, unit: str) -> str:
    """Show a page of a round's opinions to whoever sees the plan."""
    number, after = request.args.get("round", type=int), int_cursor("after") or 0
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        round_ = next((one for one in consultations_of(read.session, document) if one.round == number), None)
        found = spoken_as_read(read, document, round_, Opinion.id > after, most=PAGE + 1) if round_ else ()
        shown, pagination = cursor_page("after", found, PAGE, lambda opinion: opinion.id)
        place = {"cycle": cycle, "unit": unit, "round": number, "pagination": pagination}
        return render_template("plans/spoken.html", document=document, opinions=shown, **place)


def spoken_as_read(
    read: Reading, document: Document, round_: ConsultationView, *which: ColumnElement[bool], most: int
) -> tuple[OpinionView, ...]:
    """Return some of a round's opinions as the signed-in person reads them."""
    found = spoken_in(read.session, round_.id, round_.offices, FROM_TASKS, *which, most=most)
    if is_partner(document):
        found = for_a_partner(found, split_capacity(current_user.actor.capacity)[0], is_answered=round_.is_answered)
    return as_read(read, document, found)
