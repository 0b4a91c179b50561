"""The auditor's log of who released or withdrew open data."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from web.administration.audit.forms import Asked
from web.administration.audit.search_results import Found, Register, numbers_in
from web.core.composition import Reading, directory
from workflows.data.releases.models import Release

_ACTS: Final = {"released": _l("Data released"), "withdrawn": _l("Data withdrawn")}


def _find(read: Reading, criteria: Asked, before: str, limit: int) -> list[Found]:
    query = select(Release).where(*criteria.days(Release.recorded_at))
    if criteria.person:
        query = query.filter_by(recorded_by=criteria.person)
    if criteria.act:
        query = query.filter_by(withdrawn=criteria.act == "withdrawn")
    if cursor := numbers_in(before, 1):
        query = query.where(Release.id < cursor[0])
    rows = read.session.scalars(query.order_by(Release.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {release.recorded_by for release in rows})
    capacities = {release.capacity for release in rows}
    titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in capacities}
    return [
        Found(
            place=str(release.id),
            at=release.recorded_at,
            act=str(_ACTS["withdrawn" if release.withdrawn else "released"]),
            who=" · ".join(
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


RELEASES: Final = Register(
    endpoint="audit.open_data",
    title=_l("Open data"),
    of_plans=False,
    acts=lambda: [(action, str(label)) for action, label in _ACTS.items()],
    find=_find,
)
