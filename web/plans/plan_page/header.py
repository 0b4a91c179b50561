"""The header that all tabs of a plan or an action plan share."""

from __future__ import annotations

from dataclasses import dataclass

from flask import request
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.years import official_years
from saanphaen.web.plans.plan_page.overview import book_url
from saanphaen.web.plans.plan_page.page import PlanView
from saanphaen.web.plans.plan_page.shown_version import named_version, open_draft
from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.access.visibility import sees_document
from saanphaen.workflows.plans.handover.shown_edition import choose_version
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.queries.plan import PlanPage, PlanSummary
from saanphaen.workflows.plans.queries.registers import EditionView


@dataclass(frozen=True, slots=True)
class PlanHeader:
    """What the current user may know of a plan's state. `edition` is the one whose book the header offers."""

    page: PlanPage
    plan: PlanSummary
    status: str
    years: str
    edition: EditionView | None
    book_url: str
    reads_working_copy: bool


def sees_whole_plan(read: Reading, document: Document) -> bool:
    """Return whether the user may open the plan's overview. An office may see only the part that it writes."""
    is_own = classify_reader(current_user.actor.capacity, document) is Reader.OWN
    is_checked_by_view = "plans" in request.blueprints
    return is_own or is_checked_by_view or sees_document(read.session, user_visibility(), document)


def plan_header(document: Document, view: PlanView | None = None, number: int | None = None) -> PlanHeader | None:
    """Return the header, or None if the user may know only the title.

    Passing the page's `view` saves queries. A page whose URL names an edition passes its `number`.
    """
    with current_or_new_reading() as read:
        if not sees_whole_plan(read, document):
            return None
        view = view or PlanView(read, current_user, document)
        cycle = shared_row(read.session, Cycle, document.cycle_id)
        years = (cycle.fiscal_year, None) if document.is_action_plan else (cycle.plan_from, cycle.plan_to)
        edition = _named_edition(read, document, view, number) if number else view.shown_edition
        return PlanHeader(
            page=view.page,
            plan=view.page.summary,
            status=view.status_text,
            years=official_years(*years),
            edition=edition,
            book_url=book_url(document, edition) if edition else "",
            reads_working_copy=view.reads_working_copy,
        )


def _named_edition(read: Reading, document: Document, view: PlanView, number: int) -> EditionView | None:
    """Return an edition that the URL names. The submitted edition and its newer draft also link to each other."""
    version = choose_version(read.session, document)
    if view.reads_working_copy and number == version.draft:
        open_draft(read.session, document)
    elif view.reads_working_copy and number == version.submitted:
        named_version(read.session, document)
    return next((edition for edition in view.page.editions if edition.number == number), None)
