"""Reads and appends the versions of many values at once, and serialises the writers of a catalogue.

A catalogue holds the statistics of a province or cluster. Its values are never overwritten: each change appends a
version. A batch records who added a group of versions, and from which source.
"""

from __future__ import annotations

import datetime as dt
import re
import zlib
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Final, NamedTuple, TypeVar

from sqlalchemy import Text, func, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, fold
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import MONTH_NAME
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.states import VersionKind
from saanphaen.workflows.imports.readers.values.as_of import AS_OF

T = TypeVar("T")
_CHUNK_SIZE: Final = 5_000
_ADVISORY_LOCK_KEY: Final = 5170045
# Matches `ข้อมูล ณ วันที่ 30 ก.ย. 67` (data as of 30 Sep 67) or `updated May 2025`, up to a closing bracket.
_AS_OF_REMARK: Final = (
    rf"(?:(?:ข้อมูล|สืบค้น|ปรับปรุง|ประมวลผล)(?:ล่าสุด)? ?)?(?:{AS_OF}|เมื่อ|updated) ?"
    rf"(?:วันที่|สิ้น|เดือน|ปี|\d|{MONTH_NAME}|[a-z]+ \d)[^)]*"
)
# Matches `2025` or `ประจำปี พ.ศ. 2567` (for the year B.E. 2567).
_EDITION_YEAR: Final = r"(?:(?:ประจำ)?ปี(?:งบประมาณ)? ?)?(?:[พค]\.ศ\. ?)?(?:25|20)\d\d(?:-\d+)?"
# Matches `ฉบับปรับปรุง ครั้งที่ 2` (second revised edition) or `preliminary`.
_REVISION_REMARK: Final = r"(?:ฉบับ)?(?:ปรับปรุง|แก้ไข|เบื้องต้น)(?: ?ครั้งที่ ?\d+)?|revised|updated|preliminary"
# Finds what a citation adds to a publisher's name, as whole words, and its punctuation: `NSO (revised)`.
_EDITION: Final = re.compile(
    rf"(?<![^ (,])(?:{_AS_OF_REMARK}|{_EDITION_YEAR}|{_REVISION_REMARK})(?![^ ),])|[(),]", re.IGNORECASE
)
# The PostgreSQL type of each field of `Version`.
_ARRAY_TYPES: Final = ("bigint", "text", "int", "text", "text", "text", "date", "text", "boolean", "bigint", "bigint")


class Version(NamedTuple):
    """A row of `SeriesValue` as plain data. The number and the date are text."""

    series_id: int
    period: str
    version: int
    kind: str
    number: str | None
    # The reason why there is no number.
    missing: str | None
    expected_on: str | None
    status: str
    # Whether the value arrived after it was due.
    late: bool
    batch_id: int
    # The batch of the undo, withdrawal or choice between sources that created this version.
    decision_id: int | None = None


class BatchFacts(NamedTuple):
    """The fields of a batch that comparisons need."""

    source: str
    key: str
    channel: str
    undone: bool = False
    url: str = ""
    published_on: dt.date | None = None


_COLUMNS: Final = ", ".join(Version._fields)
_SQLITE_VALUES: Final = "?, ?, ?, ?, nullif(?, ''), nullif(?, ''), nullif(?, ''), ?, ?, ?, nullif(?, 0)"


class SeriesVersionHistory:
    """All versions in some series, by series and period, oldest first."""

    def __init__(self, session: Session, series_ids: Collection[int]) -> None:
        self.series: dict[int, dict[str, list[Version]]] = defaultdict(dict)
        self.batches: dict[int, BatchFacts] = {}
        batch_ids = set()
        columns = [SeriesValue.__table__.c[name] for name in Version._fields]
        plain = select(
            *(column.cast(Text) if column.name in {"number", "expected_on"} else column for column in columns)
        )
        for ids in chunks(sorted(series_ids)):
            query = plain.where(SeriesValue.series_id.in_(ids)).order_by(
                SeriesValue.series_id, SeriesValue.period, SeriesValue.version
            )
            for row in map(Version._make, session.connection().execute(query).all()):
                self.series[row.series_id].setdefault(row.period, []).append(row)
                batch_ids.add(row.batch_id)
        for ids in chunks(sorted(batch_ids)):
            undone = set(session.scalars(select(Batch.undoes_id).where(Batch.undoes_id.in_(ids))))
            for batch in session.scalars(select(Batch).where(Batch.id.in_(ids))):
                self.batches[batch.id] = BatchFacts(
                    source=batch.source,
                    key=source_key(batch.source),
                    channel=batch.channel,
                    undone=batch.id in undone,
                    url=batch.url,
                    published_on=batch.published_on,
                )

    def valid_versions(self, versions: Sequence[Version]) -> list[Version]:
        """Return the versions that nobody has undone or withdrawn."""
        valid_versions: list[Version] = []
        for version in versions:
            if version.kind == VersionKind.WITHDRAWN:
                valid_versions.clear()
            elif not self.batches[version.batch_id].undone:
                valid_versions.append(version)
        return valid_versions

    def reported_versions(self, versions: Sequence[Version]) -> list[Version]:
        """Return the valid versions that a source reported."""
        return [version for version in self.valid_versions(versions) if version.decision_id is None]


def current_version(versions: Sequence[Version]) -> Version | None:
    """Return the version in use, as `models.is_current` does in SQL."""
    for version in reversed(versions):
        if version.kind != VersionKind.ALTERNATIVE:
            return None if version.kind == VersionKind.WITHDRAWN else version
    return None


def text_key(text: str) -> str:
    """Return a name without differences in case, spacing, digits or the order of Thai marks."""
    return fold(text).replace(" ", "")


def source_key(source: str) -> str:
    """Return the identity of a publisher, without the date or edition that a citation adds."""
    return text_key(_EDITION.sub("", canonical(source))) or text_key(source)


def chunks(items: Sequence[T]) -> Iterator[Sequence[T]]:
    """Yield parts that are small enough for one statement."""
    return (items[start : start + _CHUNK_SIZE] for start in range(0, len(items), _CHUNK_SIZE))


def lock_catalogue(session: Session, catalogue: str) -> None:
    """Wait for other transactions that write to a catalogue. SQLite already has one writer at a time."""
    session.flush()
    if session.connection().dialect.name == "postgresql":
        session.execute(select(func.pg_advisory_xact_lock(_ADVISORY_LOCK_KEY, zlib.crc32(catalogue.encode()) >> 1)))
        _expire(session, Measure, Series)


def last_batch_id(session: Session, catalogue: str) -> int | None:
    """Return the id of a catalogue's newest batch. Every new series and every change of a value adds a batch."""
    return session.scalar(select(func.max(Batch.id)).where(Batch.catalogue == catalogue))


def add_batch(
    session: Session,
    catalogue: str,
    origin: ObservationOrigin,
    *,
    actor: Actor,
    now: dt.datetime,
    undoes_id: int | None = None,
) -> int:
    """Store a batch with its author and origin, and return its id."""
    texts = {name: storable_text(getattr(origin, name)) for name in ("source", "url", "file_name", "reference", "note")}
    batch = Batch(
        catalogue=catalogue,
        channel=origin.channel,
        published_on=origin.published_on,
        undoes_id=undoes_id,
        recorded_by=actor.id,
        # The position in which the actor was working.
        capacity=actor.capacity,
        recorded_at=now,
        **texts,
    )
    session.add(batch)
    session.flush()
    return batch.id


def storable_text(text: str) -> str:
    """Return a text without surrounding space and without NUL characters, which PostgreSQL rejects."""
    return text.replace("\0", "").strip()


def append_versions(
    session: Session, rows: Sequence[Version], progress: Callable[[int, int], object] | None = None
) -> None:
    """Insert versions, and update the latest period of their series."""
    connection = session.connection()
    done = 0
    insert = f"INSERT INTO data_value ({_COLUMNS})"
    for part in chunks(rows):
        if connection.dialect.name == "postgresql":
            # One text per column is far quicker than a parameter per cell. All cells are codes, numbers or dates.
            arrays = ", ".join(f"string_to_array(%s, ',', 'None')::{kind}[]" for kind in _ARRAY_TYPES)
            columns = tuple(",".join(map(str, column)) for column in zip(*part, strict=True))
            connection.exec_driver_sql(f"{insert} SELECT * FROM unnest({arrays})", columns)  # noqa: S608 (constants)
        else:
            connection.exec_driver_sql(f"{insert} VALUES ({_SQLITE_VALUES})", _sqlite_rows(part))
        done += len(part)
        if progress is not None:
            progress(done, len(rows))
    numbers = select(SeriesValue.period).where(
        SeriesValue.series_id == Series.id, SeriesValue.number.is_not(None), is_current()
    )
    latest = numbers.order_by(SeriesValue.period.desc()).limit(1).scalar_subquery()
    for ids in chunks(sorted({row.series_id for row in rows})):
        connection.execute(update(Series).where(Series.id.in_(ids)).values(latest_period=latest))
    _expire(session, Series)


def _sqlite_rows(rows: Sequence[Version]) -> list[tuple[str | int, ...]]:
    """Replace None and booleans, for each of which the driver would search for an adapter."""
    return [
        (series, period, version, kind, number or "", missing or "", day or "", status, int(late), batch, decision or 0)
        for series, period, version, kind, number, missing, day, status, late, batch, decision in rows
    ]


def _expire(session: Session, *models: type) -> None:
    """Expire the loaded objects of these models, so that they are read from the database again."""
    for loaded in list(session):
        if isinstance(loaded, models):
            session.expire(loaded)
