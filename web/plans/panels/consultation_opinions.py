"""The further pages of a consultation round's opinions. The plan's page shows only the first.

These are the opinions of invited offices and those spoken at the meeting. Partners, which are outside organisations, do
not see who gave them.
"""

from __future__ import annotations

from flask import render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import ColumnElement

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import is_partner, mask_for_partner
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.panels.round_query import RoundQuery
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.web.plans.views import blueprint
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.models import Document, Opinion
from saanphaen.workflows.plans.queries.consultation_opinions import (
    FROM_TASKS,
    PAGE,
    OpinionView,
    list_round_opinions,
    redact_for_partner,
)
from saanphaen.workflows.plans.queries.rounds import ConsultationView, consultations_of
from saanphaen.workflows.plans.schedule.cycles import plan_key


@blueprint.get("/<cycle>/<unit>/spoken")
@signed_in
@describe_route(_l("Opinions from invitees and the meeting"), expect.PLAN_VIEWERS)
def spoken(cycle: str, unit: str) -> str:
    """Show a page of a round's opinions to whoever sees the plan."""
    number = RoundQuery().number
    after = int_cursor("after") or 0
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        round_ = next(
            (candidate for candidate in consultations_of(read.session, document) if candidate.round == number), None
        )
        opinions = opinions_for_reader(read, document, round_, Opinion.id > after, limit=PAGE + 1) if round_ else ()
        page_opinions, pagination = cursor_page("after", opinions, PAGE, lambda opinion: opinion.id)
        context = {"cycle": cycle, "unit": unit, "round": number, "pagination": pagination}
        return render_template("plans/spoken.html", document=document, opinions=page_opinions, **context)


def opinions_for_reader(
    read: Reading, document: Document, round_: ConsultationView, *conditions: ColumnElement[bool], limit: int
) -> tuple[OpinionView, ...]:
    """Return a round's matching opinions, masked as required for the signed-in person. The Budget Bureau gets none."""
    if classify_reader(current_user.actor.capacity, document) is Reader.BUDGET:
        return ()
    opinions = list_round_opinions(read.session, round_.id, round_.offices, FROM_TASKS, *conditions, limit=limit)
    if is_partner(document):
        opinions = redact_for_partner(
            opinions, split_capacity(current_user.actor.capacity)[0], is_answered=round_.is_answered
        )
    return mask_for_partner(read, document, opinions)
