"""The page that shows the content of an edition (a version of a plan) to users who may download it."""

from __future__ import annotations

from flask import Blueprint, make_response, redirect, render_template, request, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import current_or_new_reading, reading
from saanphaen.web.core.display.richtext import install_richtext
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.attachments.files import log_file_access, respond_to_damaged_file
from saanphaen.web.plans.attachments.images import send_archive
from saanphaen.web.plans.attachments.read_permissions import readable_content
from saanphaen.web.plans.editions.baselines import baseline_period, baseline_update, baseline_url, value_url
from saanphaen.web.plans.editions.object_descriptions import describe_object_origin, describe_provinces, name_of
from saanphaen.web.plans.editions.outline import Outline
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.projects.budget_totals import Totals, load_file_totals, unread_amounts
from saanphaen.workflows.plans.content.storage.image_uses import image_hashes_in
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.models import Edition

contents = Blueprint("content", __name__)
contents.record_once(lambda state: install_richtext(state.app))
contents.add_app_template_filter(describe_object_origin)
contents.add_app_template_filter(describe_provinces)
contents.add_app_template_global(unread_amounts)
contents.add_app_template_global(baseline_period)
contents.add_app_template_global(baseline_url)
contents.add_app_template_global(baseline_update)
contents.add_app_template_global(value_url)


@contents.get("/<cycle>/<unit>/files/<int:file_id>/content")
@signed_in
@describe_route(_l("The content of an edition, to read"), expect.EDITION_READERS, trace=_l("File access is logged."))
def show(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Log the access and show the content. Paging counts as part of the same access."""
    from saanphaen.web.plans.editions.page import ContentQuery, FindingLink, build_content_page, object_url_in_edition

    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        edition = read.session.get_one(Edition, file.edition_id)
        try:
            content_bytes = read_content_bytes(read.session, file)
            content, findings = check_content_file(read.session, file, content_bytes)
        # The stored content no longer matches its hash.
        except SealBroken:
            return respond_to_damaged_file(file)
    query = ContentQuery()
    if query.part == "archive":
        log_file_access(file, FileAccessMethod.SAVED, is_continuation=False)
        return send_archive(document.id, content_bytes, f"{cycle}-{unit}-{edition.number}.zip")
    log_file_access(file, FileAccessMethod.SHOWN, is_continuation=bool(request.query_string))
    if (uid := query.object_uid) in content.items or query.part == "remarks":
        remarks_url = url_for("plans.plan", cycle=cycle, unit=unit, tab="remarks")
        return redirect(object_url_in_edition(content, file_id, uid) if uid in content.items else remarks_url)
    context = {"document": document, "edition": edition, "file": file, "cycle": cycle, "unit": unit}
    if query.part == "chapters":
        return make_response(
            render_template("plans/chapters.html", chapters=list(numbered_chapters(content)), book=content, **context)
        )
    reported = [finding for finding in findings if finding.is_reported]
    if (shown_view := query.part) in {"text", "checks"}:
        context["check_count"] = len({finding.cause for finding in reported})
        context["outline"] = Outline(content, query.chapter)
        context["findings"] = [FindingLink(finding, content) for finding in reported]
        return make_response(render_template("plans/text.html", shown_view=shown_view, name_of=name_of, **context))
    context["has_images"] = bool(image_hashes_in(content_bytes.decode()))
    context["content"] = content
    page = build_content_page(content, reported)
    return make_response(
        render_template("plans/content.html", page=page, unreadable_amount_count=unread_amounts(content), **context)
    )


@contents.app_template_global()
def content_totals(file_id: int, sha256: str) -> Totals | None:
    """Return the totals to show next to a listed content file."""
    with current_or_new_reading() as read:
        return load_file_totals(read.session, file_id, sha256)
