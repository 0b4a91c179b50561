"""The auditor's log of who released or withdrew open data."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import AuditSearchResult, SearchableLog, parse_cursor
from saanphaen.web.core.composition import Reading, directory
from saanphaen.workflows.data.releases.models import Release

_ACTION_LABELS: Final = {"released": _l("Data released"), "withdrawn": _l("Data withdrawn")}


def _find_releases(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    query = select(Release).where(*criteria.date_conditions(Release.recorded_at))
    if criteria.person:
        query = query.filter_by(recorded_by=criteria.person)
    if criteria.action:
        query = query.filter_by(withdrawn=criteria.action == "withdrawn")
    if cursor := parse_cursor(before, 1):
        query = query.where(Release.id < cursor[0])
    rows = read.session.scalars(query.order_by(Release.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {release.recorded_by for release in rows})
    capacities = {release.capacity for release in rows}
    titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in capacities}
    return [
        AuditSearchResult(
            place=str(release.id),
            at=release.recorded_at,
            action=str(_ACTION_LABELS["withdrawn" if release.withdrawn else "released"]),
            actor_name=" · ".join(
                filter(
                    None,
                    (
                        names.at(release.recorded_by, release.recorded_at) or release.recorded_by,
                        titles[release.capacity],
                    ),
                )
            ),
            about=f"{release.title} · {release.description.publisher}",
            url=url_for("data.measure", measure_id=release.measure_id),
            comment=release.reason,
            facts=[
                _("Values in this release: %(count)s", count=release.description.values),
                release.description.licence.title,
            ],
            proof=f"SHA-256 {release.sha256}",
        )
        for release in rows
    ]


OPEN_DATA_LOG: Final = SearchableLog(
    endpoint="audit.open_data",
    title=_l("Open data"),
    has_plan_filter=False,
    list_actions=lambda: [(action, str(label)) for action, label in _ACTION_LABELS.items()],
    find=_find_releases,
)
