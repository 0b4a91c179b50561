"""Provides the lookup, tabs and totals that all pages of an action plan share."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select
from sqlalchemy.orm import object_session

from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.navigation import Link, select_tab
from saanphaen.web.plans.plan_page.page import require_visible_plan
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.budget.action_plans.replies import recorded_replies
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.queries import load_shown_content
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion
from saanphaen.workflows.plans.models import Document


def visible_action_plan(read: Reading, document_id: int) -> Document:
    """Return an action plan that the user may see, or raise `PlanNotFound`."""
    document = read.session.get(Document, document_id)
    if document is None or not document.is_action_plan:
        raise PlanNotFound(f"Expected an action plan {document_id}, but there is none.")
    return require_visible_plan(read, current_user, document)


def action_plan_tabs(document: Document, current: str) -> tuple[list[Link], list[Link]]:
    """Return the tabs and, on a page of replies, its views. Replies gets a tab once it holds or awaits one."""
    url = partial(url_for, document_id=document.id)
    plan_url = partial(url_for, "plans.plan", **plan_url_arguments(document.plan_key))
    replies = _reply_pages(document)
    used = [page for code, page in replies.items() if code == current or not page.is_folded]
    tabs = {
        "overview": Link(_("Overview"), plan_url()),
        "proposals": Link(_("Proposals"), url("proposals.index")),
        "ranking": Link(_("Ranking"), url("ranking.show")),
        **({"replies": Link(_("Replies"), used[0].url)} if used else {}),
        "documents": Link(_("Documents"), plan_url(tab="documents")),
    }
    if current in replies:
        return select_tab(tabs, "replies"), [
            replace(page, is_current=code == current) for code, page in replies.items()
        ]
    unused = {code: page for code, page in replies.items() if page.is_folded}
    return select_tab(tabs | unused, current), []


def _reply_pages(document: Document) -> dict[str, Link]:
    with current_or_new_reading() as read:
        recorded = recorded_replies(read.session, document)
    is_screened = recorded.has_screening or document.submitted_at is not None
    pages = (
        ("screening", _("Screening results"), "screening.page", is_screened),
        ("ministries", _("Requests to ministries"), "ministry_answers.page", recorded.has_ministry_answers),
        ("objections", _("Agencies' plans and objections"), "objections.page", recorded.has_agency_plans),
    )
    return {
        code: Link(name, url_for(endpoint, document_id=document.id), is_folded=not is_used)
        for code, name, endpoint, is_used in pages
    }


def action_plan_request(document: Document, version: ShownVersion) -> dict[str, object]:
    """Return the totals of a version. The caller has checked that the user may read it."""
    session = object_session(document)
    assert session is not None
    content = load_shown_content(session, document, version)
    ranked = ranked_list(content)
    basis = basis_of(content)
    return {
        "count": len(ranked.rows),
        "total": format_baht(ranked.total),
        "envelope": format_baht(basis.envelope if basis else None),
        "provisional": basis is None or basis.envelope_provisional,
        "year_id": session.scalar(select(BudgetYear.id).filter_by(unit=document.unit, document_id=document.id)),
    }
