"""Describes the values that an undo changes, and warns about those that are public or cited."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from web.core.changes import value_kind
from web.core.composition import Reading
from web.data import words
from web.data.uses import CITING_USES
from workflows.data.models import Measure, Series, Value, is_current
from workflows.data.releases.queries import count_releases, list_releases, released_values
from workflows.imports.models import StoredImport
from workflows.imports.undo import DataRecord
from workflows.undo.command import record_of


def warnings_for(read: Reading, stored: StoredImport) -> Iterator[tuple[str, str]]:
    """Yield a sentence and a link for each release and baseline that has a number of this import."""
    session, batches = read.session, record_of(stored, DataRecord).batches
    query = select(Series.measure_id, Series.id, Value.period, Value.number).join(Value, Value.series_id == Series.id)
    rows = session.execute(query.where(Value.batch_id.in_(batches), Value.number.is_not(None), is_current())).all()
    measure_ids, values = {row.measure_id for row in rows}, {(row.id, row.period, row.number) for row in rows}
    for release in list_releases(session, stored.scope, limit=count_releases(session, stored.scope)):
        public = released_values(session, release) if release.measure_id in measure_ids else ()
        if values & {(one.series.series_id, one.period, one.number) for one in public}:
            sentence = _(
                "“%(name)s” is public with numbers from this import. They stay public until you release it again "
                "or withdraw it.",
                name=release.title,
            )
            yield sentence, url_for("data_releases.show", measure_id=release.measure_id)
    for use in CITING_USES.get()(read, stored.scope, measure_ids, values):
        facts = {"plan": use.plan_title, "number": words.number_text(use.baseline), "name": use.indicator}
        yield (
            _("%(plan)s cites %(number)s as the baseline of “%(name)s”. The undo does not change it.", **facts),
            use.url,
        )


def _cell_name(read: Reading, code: str) -> str:
    series_id, period = code.split(":")
    series = read.session.get_one(Series, int(series_id))
    measure = read.session.get_one(Measure, series.measure_id)
    return f"{measure.name} · {words.series_label(series)} · {words.period_label(period, series.period_kind)}"


value_kind("data_cell", _cell_name)
value_kind("data_number", lambda _read, code: words.number_text(Decimal(code)))
value_kind("data_missing", lambda _read, code: words.reason_label(code))
