"""Shows the history of calendar changes, and the progress of recalculating due dates after each."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from flask import abort, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.pagination import cursor_page, int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, opens, requires_role, signed_in
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.deadlines.holidays.moved_due_dates import recalculate_briefly
from saanphaen.web.deadlines.holidays.views import blueprint
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.calendar.queries import Revision, holidays_changed_in, revisions
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.recalculation.queries import (
    find_recalculation,
    list_moved_deadlines,
    moved_units,
    recalculations_by_revision,
)
from saanphaen.workflows.organization.roles import ADMINISTRATOR

REVISIONS_PER_PAGE = 20
DEADLINES_PER_PAGE = 50


@blueprint.get("/changes")
@signed_in
@describe_route(_l("View holiday changes"), expect.ANY_USER, heading="cycles")
def changes() -> str:
    """List the changes of the calendar, the newest first."""
    with reading() as read:
        rows = revisions(read.session, before=int_cursor("before"), limit=REVISIONS_PER_PAGE + 1)
        page_revisions, pagination = cursor_page("before", rows, REVISIONS_PER_PAGE, lambda revision: revision.id)
        return render_template(
            "holidays/changes.html",
            revisions=page_revisions,
            recalculations=recalculations_by_revision(read.session, [revision.id for revision in page_revisions]),
            names=_revision_authors(read, page_revisions),
            pagination=pagination,
            may_manage=opens("holidays.change"),
        )


@blueprint.get("/changes/<int:revision>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("A holiday change and its effects"), expect.RECORD_ADMINS)
def change(revision: int) -> str:
    """Show one change: what it added and withdrew, and each due date that it moved."""
    with reading() as read:
        matches = revisions(read.session, only_id=revision, limit=1)
        if not matches:
            abort(404)
        recalculation = find_recalculation(read.session, revision)
        after = int_cursor("after") or 0
        moved = (
            list_moved_deadlines(read.session, recalculation.id, after=after, limit=DEADLINES_PER_PAGE + 1)
            if recalculation
            else []
        )
        page_moves, pagination = cursor_page("after", moved, DEADLINES_PER_PAGE, lambda move: move.clock_id)
        holidays = holidays_changed_in(read.session, revision)
        holiday_page = offset_page("page", len(holidays))
        first_unannounced_day = read_calendar(read.session, (NATION,)).announced_until + dt.timedelta(days=1)
        return render_template(
            "holidays/change.html",
            revision=matches[0],
            holidays=holiday_page.slice(holidays),
            holiday_page=holiday_page,
            open_from=first_unannounced_day
            if any(day.date.year >= first_unannounced_day.year for day in holidays)
            else None,
            recalculation=recalculation,
            moved=page_moves,
            pagination=pagination,
            units=[(area_name(unit), count) for unit, count in moved_units(read.session, recalculation.id)]
            if recalculation
            else [],
            area_name=area_name,
            author_name=_revision_authors(read, matches).get(matches[0].id, ""),
        )


@blueprint.post("/changes/<int:revision>/go-on")
@requires_role(ADMINISTRATOR)
@background
@describe_route(_l("Recalculate due dates after a holiday change"), expect.RECORD_ADMINS)
def go_on(revision: int) -> str:
    """Recalculate more due dates and show the progress. The worker does the same in the background."""
    with reading() as read:
        if not revisions(read.session, only_id=revision, limit=1):
            abort(404)
    recalculate_briefly()
    with reading() as read:
        recalculation = find_recalculation(read.session, revision)
        return render_template("holidays/_progress.html", revision_id=revision, recalculation=recalculation)


def _revision_authors(read: Reading, calendar_revisions: Sequence[Revision]) -> dict[int, str]:
    """Return the author of each revision by ID. Built-in revisions have no author."""
    by_users = [revision for revision in calendar_revisions if revision.by != SYSTEM.id]
    names = describe_authors(
        read.session, ["days_off"], ((revision.by, revision.at, revision.request_id) for revision in by_users)
    )
    return {revision.id: names[revision.by, revision.at, revision.request_id] for revision in by_users}
