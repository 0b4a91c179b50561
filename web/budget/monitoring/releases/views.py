"""Previews, releases and withdraws a year's public progress.

A release publishes a dated snapshot of the budget year's projects and money on the public site.
"""

from __future__ import annotations

from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.budget.monitoring.releases import labels
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Code, Flag, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, ImpossibleFigures
from saanphaen.workflows.budget.monitoring.releases.commands import (
    prepare_release,
    publish_year_progress,
    why_not_publish,
)
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import current_release, load_release_snapshot
from saanphaen.workflows.budget.monitoring.visits.queries import approved_photos
from saanphaen.workflows.core.calendar import day_of

blueprint: Final = Blueprint("delivery_releases", __name__, url_prefix="/budget/<int:year_id>/public")
set_access_heading(blueprint, "monitoring")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(delivery_words=labels))


class PreviewQuery(Query):
    """Whether the preview also shows what has not changed since the last release."""

    shows_all = Flag(name="all")


class ReleaseAction(Action):
    """The digest of the figures that the preview showed."""

    previewed = Code()


@blueprint.get("")
@signed_in
@describe_route(_l("Public progress"), expect.UNIT_READERS)
def show(year_id: int) -> str:
    """Show what a release would change on the public site."""
    return _render_preview(year_id)


@blueprint.post("")
@signed_in
@describe_route(_l("Release these figures"), expect.UNIT_PLANNERS.conflict)
def release(year_id: int) -> Response | tuple[str, int]:
    """Release the previewed figures. If they have changed since, show the new preview instead."""
    with reading() as read:
        prepared = prepare_release(read.session, load_writable_year(read, year_id).year, day_of(read.now))
    try:
        is_released = transact(lambda uow: publish_year_progress(uow, year_id, ReleaseAction().previewed, prepared))
    except BudgetChanged:
        return _render_preview(year_id, outdated=True), 409
    except ImpossibleFigures:
        return _render_preview(year_id), 409
    confirm_outcome(
        is_released, _("The figures were released."), otherwise=_("The public site already shows these figures.")
    )
    return redirect(url_for(".show", year_id=year_id), 303)


def _render_preview(year_id: int, *, outdated: bool = False) -> str:
    with reading() as read:
        frame = load_readable_year(read, year_id)
        snapshot = build_snapshot(read.session, frame.year, day_of(read.now))
        disputed_ids = frame.ledger(read).disputed_projects
        current = current_release(read.session, year_id)
        released = load_release_snapshot(read.session, current) if current else None
        baseline = None if PreviewQuery().shows_all else released
        listed = snapshot.changed_projects(baseline)
        page = offset_page("page", len(listed))
        return render_template(
            "monitoring/releases/show.html",
            frame=frame,
            tab="delivery_releases.show",
            snapshot=snapshot,
            photos=approved_photos(read.session, [project.id for project in listed]),
            disputed=[project for project in snapshot.projects if project.id in disputed_ids],
            current=current,
            is_public=released == snapshot,
            may_release=not why_not_publish(frame.access, frame.year, snapshot, frame.ledger(read).outdated_lapses),
            baseline=baseline,
            projects=page.slice(listed),
            removed=snapshot.removed_projects(released),
            page=page,
            outdated=outdated,
            outdated_lapses=frame.ledger(read).outdated_lapses,
        )
