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


def _find(read: Reading, asked: Asked, before: str, limit: int) -> list[Found]:
    wanted = select(Release).where(*asked.days(Release.recorded_at))
    if asked.person:
        wanted = wanted.filter_by(recorded_by=asked.person)
    if asked.act:
        wanted = wanted.filter_by(withdrawn=asked.act == "withdrawn")
    if place := numbers_in(before, 1):
        wanted = wanted.where(Release.id < place[0])
    rows = read.session.scalars(wanted.order_by(Release.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {one.recorded_by for one in rows})
    titles = {one: directory().capacity_title(read.session, one) for one in {one.capacity for one in rows}}
    return [
        Found(
            place=str(one.id),
            at=one.recorded_at,
            act=str(_ACTS["withdrawn" if one.withdrawn else "released"]),
            who=" · ".join(
                filter(None, (names.at(one.recorded_by, one.recorded_at) or one.recorded_by, titles[one.capacity]))
            ),
            about=f"{one.title} · {one.description.publisher}",
            url=url_for("data.measure", measure_id=one.measure_id),
            comment=one.reason,
            facts=[_("Values in this release: %(count)s", count=one.description.values), one.description.licence.title],
            proof=f"SHA-256 {one.sha256}",
        )
        for one in rows
    ]


RELEASES: Final = Register(
    endpoint="audit.open_data",
    title=_l("Open data"),
    of_plans=False,
    acts=lambda: [(act, str(words)) for act, words in _ACTS.items()],
    find=_find,
)
