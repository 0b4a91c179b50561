"""Lists, by plan, the reviewers' remarks in a planning cycle that are still unanswered."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import CursorPage, cursor_page
from saanphaen.web.core.permissions.partner_masking import mask_for_partner_by_key
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.queries.remarks import RemarksOfPlan, RemarkStatus, remarks_for_plans
from saanphaen.workflows.plans.queries.review.open_remarks import plans_with_open_remarks
from saanphaen.workflows.plans.states import RemarkState

PLANS_PER_PAGE: Final = 20


class RemarkQuery(Query):
    """The unit after which the page starts, and the section to unfold."""

    after = Code()
    section = Code(name="show")


@dataclass(frozen=True, slots=True)
class OpenRemarks:
    """A page of the plans that have open remarks. `is_requested` means that the URL asks to unfold them."""

    plans_by_unit: Mapping[str, RemarksOfPlan]
    pagination: CursorPage
    is_requested: bool
    statuses: Sequence[RemarkStatus] = tuple(RemarkStatus)


def read_open_remarks(read: Reading, cycle: Cycle, units: Collection[str]) -> OpenRemarks:
    """Return the open remarks of the plans that the user can see."""
    query = RemarkQuery()
    after = query.after if query.after in units else ""
    documents = plans_with_open_remarks(read.session, cycle, user_visibility(), after=after, limit=PLANS_PER_PAGE + 1)
    page_documents, pagination = cursor_page("after", documents, PLANS_PER_PAGE, lambda document: document.unit)
    unit_of = {document.plan_key: document.unit for document in page_documents}
    plans = {}
    for plan in remarks_for_plans(read.session, unit_of) if unit_of else ():
        unanswered = tuple(entry for entry in plan.remarks if entry.remark.state == RemarkState.OPEN)
        plans[unit_of[plan.plan_key]] = mask_for_partner_by_key(read, plan.plan_key, replace(plan, remarks=unanswered))
    return OpenRemarks(plans, pagination, is_requested=bool(after) or query.section == "remarks")
