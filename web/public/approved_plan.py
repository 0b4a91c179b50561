"""The public pages of a plan's approved edition: its topics, chapters, images and generated PDF book."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask import Response, abort, render_template
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.public.blueprint import PLAN_PATH, blueprint, cacheable_response, private_file_response
from saanphaen.web.public.outline import PublicPlanOutline, outline_of
from saanphaen.web.public.output_masking import masked
from saanphaen.web.public.paging import paginate_by_length
from saanphaen.web.public.pictures import picture_response
from saanphaen.web.public.topics import TopicQuery, chosen_topic
from saanphaen.workflows.participation.documents.public_books import has_printing_failed, public_book
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.public_queries import PublicPlan
from saanphaen.workflows.plans.content.publication.rule import Book, private_pictures_of
from saanphaen.workflows.plans.documents.models import PublicBook


@dataclass(frozen=True, slots=True)
class ApprovedPlan:
    """The parts of an approved plan that the public can read."""

    plan: PublicPlan
    outline: PublicPlanOutline | None
    generated_book: PublicBook | None
    uploaded_books: Sequence[Book]
    has_printing_failed: bool


def approved_plan(session: Session, plan: PublicPlan | None) -> ApprovedPlan | None:
    """Return the approved edition of a plan, or None before its approval."""
    if plan is None or not plan.approved_edition_number:
        return None
    content = public_queries.public_content(session, plan.document, plan.approved_edition_number)
    outline = outline_of(session, content) if content else None
    book = public_book(session, plan.document)
    has_failed = book is None and has_printing_failed(session, plan.document)
    return ApprovedPlan(plan, outline, book, public_queries.approved_books(session, plan), has_failed)


@blueprint.get(f"{PLAN_PATH}/read")
@public
@describe_route(_l("Read what the plan says"), expect.PUBLIC_PLAN.not_found)
def read_plan(unit: str, cycle: str) -> Response:
    """Show the table of contents, a topic, one item or the results of a search."""
    with reading() as read:
        plan = _plan(read, unit, cycle)
        content = public_queries.public_content(read.session, plan.document, plan.approved_edition_number) or abort(404)
        frame = {"unit": public_queries.public_unit(read.session, unit), "document": plan.document, "plan": plan}
        topic = chosen_topic(read.session, content, is_draft=False)
        if topic is None:
            return cacheable_response(
                render_template("public/contents.html", approved=approved_plan(read.session, plan), **frame)
            )
        page = paginate_by_length(topic.entries, lambda entry: len(entry.all_text))
        # The template is shared with drafts, for which `heard` is the consultation round.
        return cacheable_response(
            render_template(
                "public/topic.html",
                heard=None,
                topic=topic,
                filters=TopicQuery(),
                page=page,
                kinds=KINDS,
                private_pictures=private_pictures_of(read.session, plan.document, plan.approved_edition_number),
                **frame,
            )
        )


@blueprint.get(f"{PLAN_PATH}/images/<sha256>")
@public
@describe_route(_l("An image in a chapter"), expect.PUBLIC_PLAN.not_found)
def plan_image(unit: str, cycle: str, sha256: str) -> AnyResponse:
    """Serve an image of the approved edition."""
    with reading() as read:
        plan = _plan(read, unit, cycle)
        return picture_response(read, plan.document, plan.approved_edition_number, sha256)


@blueprint.get(f"{PLAN_PATH}/book.pdf")
@public
@describe_route(_l("Public copy of the plan book"), expect.PUBLIC_PLAN.not_found)
def generated_book(unit: str, cycle: str) -> Response:
    """Serve the book that the worker printed from masked content."""
    with reading() as read:
        plan = _plan(read, unit, cycle)
        document = plan.document
        if private_pictures_of(read.session, document, plan.approved_edition_number):
            return private_file_response(read, document)
        book = public_book(read.session, document) or abort(404)
        return cacheable_response(
            download(book.pdf, f"{masked(document.title)}.pdf", "application/pdf", ascii_name="plan.pdf")
        )


def _plan(read: Reading, unit: str, cycle: str) -> PublicPlan:
    owner = public_queries.public_unit(read.session, unit)
    return public_queries.find_plan(read.session, owner, cycle, now=read.now) or abort(404)
