"""The auditor's log of changes to the data catalogues, which hold each province's statistics.

A measure is something that is counted. A batch is one change to values, such as an entry, an import, a choice between
sources or an undo, and its `channel` says which. The paging cursor consists of a time, the table's index and a row ID.
"""

from __future__ import annotations

from typing import Final, TypeVar

from flask import url_for
from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, select

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import (
    AuditSearchResult,
    SearchableLog,
    decode_cursor_time,
    encode_cursor_time,
    parse_cursor,
)
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.data.editing.measure_form import change_text
from saanphaen.web.data.labels import CHANNELS, area_label
from saanphaen.workflows.data.models import Batch, Measure, MeasureChange, Series, SeriesValue
from saanphaen.workflows.data.states import Channel

Row = TypeVar("Row", Batch, MeasureChange)
_TABLES: Final = (MeasureChange, Batch)  # the order of entries with the same time
_EDIT: Final = "measure"
_ACTION_LABELS: Final = {**CHANNELS, _EDIT: _l("Changes to measures")}


def _find_data_changes(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    def load_page(table: type[Row], *conditions: ColumnElement[bool]) -> list[Row]:
        query = select(table).where(*conditions, *criteria.date_conditions(table.recorded_at))
        if criteria.person:
            query = query.where(table.recorded_by == criteria.person)
        if cursor := parse_cursor(before, 3):
            moment = decode_cursor_time(cursor[0])
            rank = _TABLES.index(table)
            query = query.where(table.recorded_at < moment if rank > cursor[1] else table.recorded_at <= moment)
            if rank == cursor[1]:
                query = query.where((table.recorded_at < moment) | (table.id < cursor[2]))
        return list(read.session.scalars(query.order_by(table.recorded_at.desc(), table.id.desc()).limit(limit)))

    batch_conditions = [Batch.channel == criteria.action] if criteria.action else []
    rows: list[Batch | MeasureChange] = [*load_page(Batch, *batch_conditions)]
    if criteria.action in {"", _EDIT}:
        rows += load_page(MeasureChange)
    rows = sorted(rows, key=_sort_key, reverse=True)[:limit]
    names = directory().names_then(read.session, {row.recorded_by for row in rows})

    def describe_author(row: Batch | MeasureChange) -> str:
        if row.recorded_by == SYSTEM.id:
            # For a command, `capacity` holds the operator's login instead of a position.
            return describe_command_line_author(row.capacity)
        name = names.at(row.recorded_by, row.recorded_at) or row.recorded_by
        return " · ".join(filter(None, (name, directory().capacity_title(read.session, row.capacity))))

    return [_search_result(read, row, describe_author(row)) for row in rows]


def _sort_key(row: Batch | MeasureChange) -> tuple[int, int, int]:
    return encode_cursor_time(row.recorded_at), _TABLES.index(type(row)), row.id


def _search_result(read: Reading, row: Batch | MeasureChange, author: str) -> AuditSearchResult:
    if isinstance(row, Batch):
        action = row.channel
        note = row.note
        facts = [detail for detail in (row.source, row.file_name, row.url) if detail]
        measure = read.session.get_one(Measure, _first_measure_id(read, row))
    else:
        action = _EDIT
        note = ""
        facts = [change_text(read, row)]
        measure = read.session.get_one(Measure, row.measure_id)
    return AuditSearchResult(
        place="-".join(map(str, _sort_key(row))),
        at=row.recorded_at,
        action=str(_ACTION_LABELS[action]),
        actor_name=author,
        about=f"{area_label(measure.catalogue)} · {measure.name}",
        url=url_for("data.measure", measure_id=measure.id),
        comment=note,
        facts=facts,
    )


def _first_measure_id(read: Reading, batch: Batch) -> int | None:
    """Return the ID of one measure that a batch affects, so that the result can link to it."""
    if batch.channel in {Channel.CHOICE, Channel.WITHDRAWAL}:
        # These kinds of batch store the measure's ID as their reference.
        return int(batch.reference)
    series = select(SeriesValue.series_id).where(SeriesValue.batch_id == (batch.undoes_id or batch.id)).limit(1)
    return read.session.scalar(select(Series.measure_id).where(Series.id == series.scalar_subquery()))


DATA_CHANGES: Final = SearchableLog(
    endpoint="audit.data",
    title=_l("Data catalogue"),
    has_plan_filter=False,
    list_actions=lambda: [(str(action), str(label)) for action, label in _ACTION_LABELS.items()],
    find=_find_data_changes,
)
