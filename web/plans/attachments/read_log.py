"""Shows a plan's file access log to its planners, its unit's heads, administrators and auditors."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import directory, reading
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.plan_page.page import may_see_readers, visible_document
from saanphaen.workflows.plans.access.read_log import editions_containing_files, list_file_reads
from saanphaen.workflows.plans.schedule.cycles import plan_key

readers = Blueprint("readers", __name__)
READINGS_PER_PAGE: Final = 50


@readers.get("/<cycle>/<unit>/files/readers")
@signed_in
@describe_route(_l("Who has read the files of a plan"), expect.FILE_LOG_READERS)
def index(cycle: str, unit: str) -> str:
    """List who read which file when, and in which position (capacity)."""
    before = int_cursor("before")
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        if not may_see_readers(current_user, document):
            raise NotAuthorized
        records = list_file_reads(read.session, document.id, limit=READINGS_PER_PAGE + 1, before=before)
        page_records, pagination = cursor_page("before", records, READINGS_PER_PAGE, lambda record: record.id)
        people = directory()
        return render_template(
            "plans/readers.html",
            document=document,
            cycle=cycle,
            unit=unit,
            readings=page_records,
            pagination=pagination,
            editions=editions_containing_files(read.session, [document.id]),
            names=people.names_then(read.session, sorted({record.person_id for record in records})),
            capacities={
                capacity: people.capacity_title(read.session, capacity)
                for capacity in sorted({record.capacity for record in records})
            },
        )
