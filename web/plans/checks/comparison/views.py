"""The pages that compare an edition with earlier content, as a whole or for one object."""

from __future__ import annotations

from collections import Counter
from functools import partial
from typing import Any

from flask import flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from sqlalchemy import false
from werkzeug.wrappers import Response

from web.core.composition import Reading, composition, reading, reading_at_hand
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.plans.attachments.files import damaged, write_down
from web.plans.attachments.read_permissions import readable_content, readable_contents
from web.plans.checks.blueprint import blueprint
from web.plans.checks.comparison import money_differences
from web.plans.checks.comparison.changes import Opened, differences
from web.plans.checks.comparison.earlier_editions import Earlier, Sides, key_of
from web.plans.checks.comparison.redlines import redlines
from web.plans.checks.comparison.substance_changes import proposal, proposed_of
from web.plans.checks.comparison.summaries import ACTS
from web.plans.editions.object_descriptions import name_of
from web.plans.working_copy import place_of, workspace
from workflows.plans.access.read_log import ReadingWay
from workflows.plans.content.diff.file_comparison import one_of_both, side_by_side
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.storage.sealing import bytes_of, contents_of
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.queries.remarks import ObservationView


@blueprint.get("/plans/<cycle>/<unit>/compare")
@signed_in
def compare_newest(cycle: str, unit: str) -> Response:
    """Redirect a reader of the working copy to the comparison for its newest edition."""
    with reading() as read:
        editions = readable_contents(read, workspace(read, cycle, unit, false()).document)
    if not editions:
        flash(_("Nothing is written here yet."), "due")
        return redirect(url_for("writing.index", cycle=cycle, unit=unit), code=303)
    return redirect(url_for("findings.compare", cycle=cycle, unit=unit, file_id=editions[-1][1].id), code=303)


@blueprint.get("/plans/<cycle>/<unit>/files/<int:file_id>/content/compare")
@signed_in
def compare(cycle: str, unit: str, file_id: int) -> Response:
    """Show the changes since the baseline `since`, to a user who may read both versions.

    The query parameter `about` selects one object, and `whole` adds all changed texts.
    """
    parameters = request.args
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        edition = read.session.get_one(Edition, file.edition_id)
        sides = Sides(read, document, edition, file)
        if url := _other_pair(document, edition, sides):
            return redirect(url, code=303)
        try:
            content_bytes = bytes_of(read.session, file)
        except SealBroken:
            return damaged(file)
        earlier = sides.earlier(parameters.get("since", ""))
        page_url = partial(url_for, "findings.compare", cycle=cycle, unit=unit, file_id=file_id)
        context: dict[str, Any] = {
            "document": document,
            "edition": edition,
            "file": file,
            "cycle": cycle,
            "unit": unit,
            "sides": sides,
            "earlier": earlier,
            "here": partial(page_url, since=earlier.key) if earlier else page_url,
        }
        if earlier is not None:
            context |= (
                _one(earlier, content_bytes)
                if "about" in parameters
                else _all(read, document, file, earlier, content_bytes)
            )
        is_fragment = bool(request.headers.get("HX-Request"))
        page = render_template("findings/_compared.html" if is_fragment else "findings/compare.html", **context)
    if earlier and earlier.file and parameters.keys() & {"about", "whole"}:
        write_down(earlier.file, ReadingWay.COMPARED, goes_on=True)
    write_down(file, ReadingWay.SHOWN, goes_on=bool(parameters.keys() & {"page", "about", "whole"}))
    return make_response(page)


@blueprint.app_template_global()
def proof_address(remark: ObservationView) -> str:
    """Return the URL of the redline of a closed remark's object, or "" if there is none."""
    if remark.about is None or remark.closed_document_id is None:
        return ""
    with reading_at_hand() as read:
        raised, closed = (
            read.session.get_one(Document, document_id)
            for document_id in (remark.document_id, remark.closed_document_id)
        )
        old, new = (
            next((file for edition, file in contents_of(read.session, plan) if edition.number == number), None)
            for plan, number in ((raised, remark.raised_on), (closed, remark.closed_in))
        )
    if old is None or new is None:
        return ""
    parameters = {**place_of(closed.plan_key), "since": key_of(old.id), "about": remark.about, "below": 1}
    return url_for("findings.compare", file_id=new.id, **parameters)


def _other_pair(document: Document, edition: Edition, sides: Sides) -> str:
    """Return the URL of the later of the two chosen editions, or "" if the current page already shows them."""
    numbers = {str(number): number for number in sides.own}
    since = request.args.get("since", "")
    until = numbers.get(request.args.get("edition", ""), edition.number)
    if numbers.get(since, 0) > until:
        since, until = str(until), numbers[since]
    if until == edition.number and since == request.args.get("since", ""):
        return ""
    return url_for("findings.compare", **place_of(document.plan_key), file_id=sides.own[until][1].id, since=since)


def _one(earlier: Earlier, content_bytes: bytes) -> dict[str, Any]:
    uid = request.args["about"]
    old, new = one_of_both(earlier.written, content_bytes, uid)
    content_object = new.items.get(uid) or old.items.get(uid)
    object_redlines = redlines(old, new, uid, below="below" in request.args)
    return {"about": uid, "name": name_of(content_object) if content_object else "", "found": object_redlines}


def _all(read: Reading, document: Document, file: PlanFile, earlier: Earlier, content_bytes: bytes) -> dict[str, Any]:
    compared = side_by_side(earlier.written, content_bytes)
    if request.headers.get("HX-Request"):
        proposed = proposed_of(read, document, read.session.get_one(Edition, file.edition_id))
        return {"changes": differences(read, document, compared, file.id, ()), "proposed": proposed}
    pagination = offset_page("page", len(compared.changes))
    listed = pagination.slice(sorted(compared.changes, key=lambda change: ACTS.index(change.act)))
    return {
        "changes": differences(read, document, compared, file.id, listed),
        "part": pagination,
        "counts": Counter(change.act for change in compared.changes),
        "proposed": proposal(compared, composition().settings),
        "by_project": money_differences.by_project(compared, Opened(compared.new, file.id)),
        "by_year": money_differences.by_year(compared),
        "texts": partial(redlines, compared.old, compared.new) if "whole" in request.args else None,
    }
