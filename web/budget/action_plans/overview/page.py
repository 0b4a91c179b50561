"""Provides the lookup, tabs and totals that all pages of an action plan share."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select
from sqlalchemy.orm import object_session

from web.core.composition import Reading
from web.plans.plan_page.page import require_visible_plan
from web.plans.working_copy import plan_url_arguments
from workflows.budget.ledger.models import BudgetYear
from workflows.core.money import format_baht
from workflows.plans.content.annual.ranked_list import ranked_list
from workflows.plans.content.annual.requests import basis_of
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document


def visible_action_plan(read: Reading, document_id: int) -> Document:
    """Return an action plan that the user may see, or raise `PlanNotFound`."""
    document = read.session.get(Document, document_id)
    if document is None or not document.is_action_plan:
        raise PlanNotFound(f"Expected an action plan {document_id}, but there is none.")
    return require_visible_plan(read, current_user, document)


def action_plan_tabs(document: Document) -> list[tuple[str, str, str]]:
    """Return the code, name and URL of each tab."""
    url_arguments = plan_url_arguments(document.plan_key)
    pages = (
        ("proposals", _("Proposals"), "proposals.index"),
        ("ranking", _("Ranking"), "ranking.show"),
        ("replies", _("Replies"), "screening.page"),
    )
    return [
        ("overview", _("Overview"), url_for("plans.plan", **url_arguments)),
        *((code, name, url_for(page, document_id=document.id)) for code, name, page in pages),
        ("documents", _("Documents"), url_for("plans.plan", **url_arguments, tab="documents")),
    ]


def action_plan_request(document: Document) -> dict[str, object]:
    """Return the totals of the working copy. The caller has checked that the user may read it."""
    session = object_session(document)
    assert session is not None
    content = get_working_content(session, document)
    ranked = ranked_list(content)
    basis = basis_of(content)
    return {
        "count": len(ranked.rows),
        "total": format_baht(ranked.total),
        "envelope": format_baht(basis.envelope if basis else None),
        "provisional": basis is None or basis.envelope_provisional,
        "year_id": session.scalar(select(BudgetYear.id).filter_by(unit=document.unit, document_id=document.id)),
    }
