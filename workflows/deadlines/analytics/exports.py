"""Streams an event log as XES (IEEE 1849) or CSV. It contains no people, business keys, task names or variables."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from itertools import chain, groupby
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from lxml import etree
from sqlalchemy import Row, or_, select

from saanphaen.engine import InvalidArgument
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.spreadsheets import csv_lines
from saanphaen.workflows.deadlines.analytics.models import StepFact
from saanphaen.workflows.deadlines.analytics.results import StepKind, Subset
from saanphaen.workflows.deadlines.analytics.selection import AnalyticsScope, Selection
from saanphaen.workflows.plans.models import Cycle

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_XES_HEADER: Final = """\
<?xml version="1.0" encoding="UTF-8"?>
<log xmlns="http://www.xes-standard.org/" xes.version="1849.2016" xes.features="">
<extension name="Concept" prefix="concept" uri="http://www.xes-standard.org/concept.xesext"/>
<extension name="Time" prefix="time" uri="http://www.xes-standard.org/time.xesext"/>
<extension name="Lifecycle" prefix="lifecycle" uri="http://www.xes-standard.org/lifecycle.xesext"/>
<global scope="trace"><string key="concept:name" value=""/></global>
<global scope="event">
  <string key="concept:name" value=""/>
  <string key="lifecycle:transition" value="complete"/>
  <date key="time:timestamp" value="1970-01-01T00:00:00.000+00:00"/>
</global>
<classifier name="Activity" keys="concept:name"/>
<classifier name="Activity and transition" keys="concept:name lifecycle:transition"/>
<string key="lifecycle:model" value="standard"/>
"""
_XES_KEYS: Final = {
    "activity": "concept:name",
    "timestamp": "time:timestamp",
    "lifecycle": "lifecycle:transition",
    "activity_instance": "concept:instance",
}
_XES_TYPES: Final = {"timestamp": "date", "version": "int", "from_paper": "boolean", "rework": "boolean"}


class _Event(NamedTuple):
    case_id: str
    activity: str
    timestamp: str
    lifecycle: str
    activity_instance: str
    process_id: str
    version: str
    element_id: str
    kind: str
    cycle: str
    region: str
    unit: str
    from_paper: str
    rework: str


def event_log(
    read: UnitOfWork, selection: Selection, file_format: str, *, translate: Callable[[str], str] = str
) -> Iterator[str]:
    """Check the selection and return the log in chunks. Keep the unit of work open while reading them.

    `translate` turns the name of a step into the name of its activity.

    Raises:
        InvalidArgument: The format is neither `xes` nor `csv`.
    """
    if file_format not in ("xes", "csv"):
        raise InvalidArgument(f"There is no format {file_format!r}. Use xes or csv.")
    traces = _traces(read, AnalyticsScope(read, selection), selection.version, cache(translate))
    return _xes(traces) if file_format == "xes" else csv_lines(chain([_Event._fields], chain.from_iterable(traces)))


def _traces(
    read: UnitOfWork, scope: AnalyticsScope, version: int | None, translate: Callable[[str], str]
) -> Iterator[list[_Event]]:
    tree = scope.tree.c
    query = (
        select(StepFact.__table__, tree.top_id, tree.unit, tree.region, Cycle.code.label("cycle"))
        .join_from(scope.tree, StepFact, StepFact.instance_id == tree.instance_id)
        .outerjoin(Cycle, Cycle.id == tree.cycle_id)
        .order_by(tree.top_id, StepFact.started_at, StepFact.task_id.nulls_first(), tree.instance_id, StepFact.number)
    )
    if version is not None:
        query = query.where(or_(StepFact.version == version, tree.instance_id != tree.top_id))
    with read.session.connection().execute(query.execution_options(yield_per=1_000)) as rows:
        for _case, steps in groupby(rows, lambda row: row.top_id):
            events = (
                event for row in steps for event in _events(row, translate(scope.name(row.process_id, row.element_id)))
            )
            yield sorted(events, key=lambda event: event.timestamp)


def _events(row: Row[Any], name: str) -> Iterator[_Event]:
    """Yield the events of one step execution, with the transitions of the standard XES lifecycle."""
    started = row.claimed_at if row.kind == StepKind.TASK else row.started_at
    cancelled = "ate_abort" if started else "withdraw"
    moments: dict[str, dt.datetime | None] = {
        "schedule": row.started_at,
        "start": started,
        cancelled if row.state in (Subset.CANCELLED, Subset.TIMED_OUT) else "complete": row.ended_at,
    }
    for transition, moment in moments.items():
        if moment is not None:
            yield _Event(
                case_id=str(row.top_id),
                activity=name,
                timestamp=moment.astimezone(BANGKOK).isoformat(timespec="milliseconds"),
                lifecycle=transition,
                activity_instance=f"{row.instance_id}-{row.number}",
                process_id=row.process_id,
                version=str(row.version),
                element_id=row.element_id,
                kind=row.kind,
                cycle=row.cycle or "",
                region=row.region,
                unit=row.unit,
                from_paper=str(row.state == Subset.PAPER).lower(),
                rework=str(row.is_rework).lower(),
            )


def _xes(traces: Iterable[list[_Event]]) -> Iterator[str]:
    yield _XES_HEADER
    for events in traces:
        yield f'<trace>\n<string key="concept:name" value="{events[0].case_id}"/>\n'
        for event in events:
            element = etree.Element("event")
            for name, value in zip(_Event._fields[1:], event[1:], strict=True):
                etree.SubElement(element, _XES_TYPES.get(name, "string"), key=_XES_KEYS.get(name, name), value=value)
            yield etree.tostring(element, encoding="unicode") + "\n"
        yield "</trace>\n"
    yield "</log>\n"
