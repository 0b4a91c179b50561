"""The pages that compare an edition (a version of a plan) with earlier content, as a whole or for one object.

The earlier content is the baseline, and a redline is a word-by-word comparison.
"""

from __future__ import annotations

from collections import Counter
from functools import partial
from typing import Any

from flask import flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import false
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, reading
from saanphaen.web.core.inputs import Button, Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.attachments.files import log_file_access, respond_to_damaged_file
from saanphaen.web.plans.attachments.read_permissions import readable_content, readable_contents
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.comparison import money_differences
from saanphaen.web.plans.checks.comparison.changes import OpenedEdition, describe_differences
from saanphaen.web.plans.checks.comparison.earlier_editions import (
    BaselineFinder,
    ComparisonBaseline,
    baseline_key_for_file,
)
from saanphaen.web.plans.checks.comparison.redlines import redlines
from saanphaen.web.plans.checks.comparison.substance_changes import assess_edition, assess_substance
from saanphaen.web.plans.checks.comparison.summaries import ACTION_ORDER
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.working_copy import load_workspace, plan_url_arguments
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.diff.file_comparison import compare_content_files, read_object_versions
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content, read_content_bytes
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.queries.remarks import RemarkView


class ComparisonQuery(Query):
    """The two versions to compare, and how much of them to show."""

    since = Code()
    edition = Code()
    about = Parameter(str)
    with_parts = Button(name="below")
    with_texts = Button(name="whole")
    is_paged = Button(name="page")


@blueprint.get("/plans/<cycle>/<unit>/compare")
@signed_in
@describe_route(_l("What has changed in a working copy"), expect.PLAN_STAFF)
@shows_edition
def compare_newest(cycle: str, unit: str) -> Response:
    """Redirect a reader of the working copy to the comparison for the edition that the tabs show."""
    with reading() as read:
        space = load_workspace(read, cycle, unit, false())
        editions = readable_contents(read, space.document)
        editions = [(edition, file) for edition, file in editions if edition.number <= space.version.number]
    if not editions:
        # The category "due" is styled as a warning.
        flash(_("Nothing is written here yet."), "due")
        return redirect(url_for("writing.index", cycle=cycle, unit=unit), code=303)
    return redirect(url_for("findings.compare", cycle=cycle, unit=unit, file_id=editions[-1][1].id), code=303)


@blueprint.get("/plans/<cycle>/<unit>/files/<int:file_id>/content/compare")
@signed_in
@describe_route(_l("What has changed"), expect.EDITION_READERS, trace=_l("File access is logged."))
def compare(cycle: str, unit: str, file_id: int) -> Response:
    """Show the changes since the baseline `since`, to a user who may read both versions.

    The query parameter `about` selects one object, and `whole` adds all changed texts.
    """
    query = ComparisonQuery()
    shows_texts = query.about is not None or query.with_texts
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        edition = read.session.get_one(Edition, file.edition_id)
        finder = BaselineFinder(read, document, edition, file)
        if url := _url_of_chosen_pair(document, edition, finder):
            return redirect(url, code=303)
        try:
            content_bytes = read_content_bytes(read.session, file)
        except SealBroken:
            return respond_to_damaged_file(file)
        baseline = finder.find_baseline(query.since)
        page_url = partial(url_for, "findings.compare", cycle=cycle, unit=unit, file_id=file_id)
        context: dict[str, Any] = {
            "document": document,
            "edition": edition,
            "file": file,
            "cycle": cycle,
            "unit": unit,
            "sides": finder,
            "requested_baseline": query.since,
            "earlier": baseline,
            # Builds URLs of this page that keep the baseline.
            "here": partial(page_url, since=baseline.key) if baseline else page_url,
        }
        if baseline is not None:
            context |= (
                _object_context(baseline, content_bytes, query.about)
                if query.about is not None
                else _edition_context(read, document, file, baseline, content_bytes)
            )
        is_fragment = bool(request.headers.get("HX-Request"))
        page = render_template("findings/_compared.html" if is_fragment else "findings/compare.html", **context)
    if baseline and baseline.file and shows_texts:
        log_file_access(baseline.file, FileAccessMethod.COMPARED, is_continuation=True)
    log_file_access(file, FileAccessMethod.SHOWN, is_continuation=shows_texts or query.is_paged)
    return make_response(page)


@blueprint.app_template_global()
def proof_address(remark: RemarkView) -> str:
    """Return the URL of the redline of a closed remark's object, or "" if there is none."""
    if remark.about is None or remark.closed_document_id is None:
        return ""
    with current_or_new_reading() as read:
        raised, closed = (
            read.session.get_one(Document, document_id)
            for document_id in (remark.document_id, remark.closed_document_id)
        )
        old, new = (
            next(
                (file for edition, file in editions_with_content(read.session, plan) if edition.number == number), None
            )
            for plan, number in ((raised, remark.raised_on), (closed, remark.closed_in))
        )
    if old is None or new is None:
        return ""
    parameters = {
        **plan_url_arguments(closed.plan_key),
        "since": baseline_key_for_file(old.id),
        "about": remark.about,
        "below": 1,
    }
    return url_for("findings.compare", file_id=new.id, **parameters)


def _url_of_chosen_pair(document: Document, edition: Edition, finder: BaselineFinder) -> str:
    """Return the URL of the later of the two chosen editions, or "" if the current page already shows them."""
    query = ComparisonQuery()
    numbers = {str(number): number for number in finder.readable_editions}
    since = query.since
    until = numbers.get(query.edition, edition.number)
    if numbers.get(since, 0) > until:
        since, until = str(until), numbers[since]
    if until == edition.number and since == query.since:
        return ""
    return url_for(
        "findings.compare",
        **plan_url_arguments(document.plan_key),
        file_id=finder.readable_editions[until][1].id,
        since=since,
    )


def _object_context(baseline: ComparisonBaseline, content_bytes: bytes, uid: str) -> dict[str, Any]:
    old, new = read_object_versions(baseline.content_bytes, content_bytes, uid)
    content_object = new.items.get(uid) or old.items.get(uid)
    object_redlines = redlines(old, new, uid, with_parts=ComparisonQuery().with_parts)
    return {"about": uid, "name": name_of(content_object) if content_object else "", "found": object_redlines}


def _edition_context(
    read: Reading, document: Document, file: PlanFile, baseline: ComparisonBaseline, content_bytes: bytes
) -> dict[str, Any]:
    """Return the context for a whole edition. "proposed" assesses whether the changes are substantive."""
    compared = compare_content_files(baseline.content_bytes, content_bytes)
    if request.headers.get("HX-Request"):
        assessment = assess_edition(read, document, read.session.get_one(Edition, file.edition_id))
        return {"changes": describe_differences(read, document, compared, file.id, ()), "proposed": assessment}
    pagination = offset_page("page", len(compared.changes))
    listed = pagination.slice(sorted(compared.changes, key=lambda change: ACTION_ORDER.index(change.act)))
    return {
        "changes": describe_differences(read, document, compared, file.id, listed),
        "part": pagination,
        "counts": Counter(change.act for change in compared.changes),
        "proposed": assess_substance(compared, composition().settings),
        "by_project": money_differences.by_project(compared, OpenedEdition(compared.new, file.id)),
        "by_funder": money_differences.by_funder(compared),
        "by_year": money_differences.by_year(compared),
        "texts": partial(redlines, compared.old, compared.new) if ComparisonQuery().with_texts else None,
    }
