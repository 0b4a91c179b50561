"""The views of a development plan's Content tab. Those that would be empty are listed under More."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.navigation import Link
from saanphaen.web.plans.checks.display import findings_at, kinds_among
from saanphaen.web.plans.plan_page.header import PlanHeader
from saanphaen.web.plans.plan_page.overview import find_file
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.plan_page.tabs import count_open_remarks
from saanphaen.web.plans.working_copy import Workspace, load_workspace
from saanphaen.web.plans.writing.presence import others_at
from saanphaen.web.plans.writing.views import blueprint
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.states import FileRole


@blueprint.app_template_global()
def content_views(
    head: PlanHeader, current: str, space: Workspace | None = None, file_id: int = 0, check_count: int | None = None
) -> list[Link]:
    """Return the views of the working copy `space`, or of the edition whose content is the file `file_id`.

    Without either, they lead to what the Content tab opens for the user. A page that has checked its edition passes
    `check_count`, so that the checks do not run twice.
    """
    with current_or_new_reading() as read:
        content_file = find_file(head.edition, FileRole.CONTENT)
        if head.reads_working_copy and not file_id:
            views = _working_copy_views(head.page, space or load_workspace(read, head.plan.cycle, head.plan.unit))
        elif file_id := file_id or (content_file.id if content_file else 0):
            count = _count_causes(read, file_id) if check_count is None else check_count
            views = _edition_views(head.page, file_id, count)
        else:
            views = {"remarks": _remarks_view(head.page)}
    return [replace(view, is_current=code == current) for code, view in views.items()]


def _working_copy_views(page: PlanPage, space: Workspace) -> dict[str, Link]:
    url = partial(url_for, cycle=page.summary.cycle, unit=page.summary.unit)
    comment_count = len(others_at(space).comments)
    is_planner = may_draft(current_user, space.document)
    check_count = len(kinds_among(findings_at(space.whole)))
    return {
        "text": Link(_("Text"), url("writing.index")),
        "remarks": _remarks_view(page),
        "comments": _counted_view(_("Comments on the content"), url("writing.comments"), comment_count),
        "checks": _counted_view(_("Checks"), url("findings.index"), check_count),
        **({"changes": Link(_("Changes"), url("writing.changes"))} if is_planner else {}),
        "comparison": _comparison_view(page, url("findings.compare_newest")),
    }


def _edition_views(page: PlanPage, file_id: int, check_count: int) -> dict[str, Link]:
    url = partial(url_for, cycle=page.summary.cycle, unit=page.summary.unit, file_id=file_id)
    return {
        "text": Link(_("Text"), url("plans.content.show", part="text")),
        "remarks": _remarks_view(page),
        "checks": _counted_view(_("Checks"), url("plans.content.show", part="checks"), check_count),
        "comparison": _comparison_view(page, url("findings.compare")),
    }


def _remarks_view(page: PlanPage) -> Link:
    url = url_for("plans.plan", cycle=page.summary.cycle, unit=page.summary.unit, tab="remarks")
    return Link(_("Remarks"), url, count=count_open_remarks(page), is_folded=not page.registered_remarks)


def _comparison_view(page: PlanPage, url: str) -> Link:
    return Link(_("Compare editions"), url, is_folded=not page.has_earlier_edition)


def _counted_view(label: str, url: str, count: int) -> Link:
    return Link(label, url, count=count, is_folded=not count)


def _count_causes(read: Reading, file_id: int) -> int:
    """Count the causes of an edition's findings. The page that opens a damaged file reports the damage."""
    file = read.session.get_one(PlanFile, file_id)
    try:
        _content, findings = check_content_file(read.session, file, read_content_bytes(read.session, file))
    except SealBroken:
        return 0
    return len({finding.cause for finding in findings if finding.is_reported})
