"""The page that lists, by plan, the reviewers' remarks in a planning cycle that are still unanswered."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from flask import render_template
from flask_babel import lazy_gettext as _l

from web.core.composition import reading
from web.core.inputs import Code, Query
from web.core.pagination import cursor_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.partner_masking import mask_for_partner_by_key
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.plans.cycles.views import blueprint, cycle_header_context, read_board
from workflows.plans.queries.remarks import RemarkStatus, remarks_for_plans
from workflows.plans.queries.review.open_remarks import plans_with_open_remarks
from workflows.plans.schedule.cycles import get_cycle
from workflows.plans.states import ObservationState

PLANS_PER_PAGE: Final = 20


class RemarkQuery(Query):
    """The unit after which the page starts."""

    after = Code()


@blueprint.get("/<code>/remarks")
@signed_in
@describe_route(_l("The open remarks of a cycle"), expect.CYCLE_VIEWERS)
def remarks(code: str) -> str:
    """List the open remarks of the plans that the user can see."""
    with reading() as read:
        units = {row.unit for row in read_board(read, code).rows}
        query = RemarkQuery()
        after = query.after if query.after in units else ""
        documents = plans_with_open_remarks(
            read.session, get_cycle(read.session, code), sight(), after=after, limit=PLANS_PER_PAGE + 1
        )
        page_documents, pagination = cursor_page("after", documents, PLANS_PER_PAGE, lambda document: document.unit)
        unit_of = {document.plan_key: document.unit for document in page_documents}
        plans = [
            replace(plan, remarks=tuple(entry for entry in plan.remarks if entry.remark.state == ObservationState.OPEN))
            for plan in remarks_for_plans(read.session, unit_of)
        ]
        return render_template(
            "cycles/remarks.html",
            **cycle_header_context(read, code),
            plans=[mask_for_partner_by_key(read, plan.plan_key, plan) for plan in plans],
            unit_by_plan_key=unit_of,
            statuses=list(RemarkStatus),
            pagination=pagination,
        )
