"""Stores the records of a scope's completed activities for compensation.

Compensation undoes completed activities. A record is `[element ID, variables or None, inner records or None]`, followed
by `True` if the activity was cancelled before it ended.

An instance's state is stored in named parts. Recent records are stored with their scope (the process or a sub-process),
and older ones are archived in separate parts, so that a step neither reads nor writes them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final

from saanphaen.engine.interpreter.state_parts import StateParts

Record = list[Any]
RECORDS_PER_PART: Final = 100
"""The number of records archived together. Saved state depends on this value."""
_PLACEHOLDER_LENGTH: Final = 1
# A record that belongs at a placeholder has the token ID as a fourth field.
_TAGGED_RECORD_LENGTH: Final = 4


class Records:
    """The records of one scope, in the order of their completion.

    Work started by a non-interrupting boundary event is undone before the activity that the event is attached to (BPMN
    2.0.2, 13.5.5). When the event fires, a placeholder `[token ID]` therefore reserves the activity's position. The
    activity's record later carries the same ID as its last field, and replaces the placeholder.
    """

    def __init__(self, parts: StateParts, host: str) -> None:
        self._parts = parts
        self._host = host  # id of the sub-process's token; empty for the process
        self._recent: list[Record] = []
        self._archived_part_count = 0
        self._has_placeholders = False

    def add(self, records: Iterable[Record], place: str | None = None) -> None:
        """Add records. `place` is the token ID of the placeholder that they replace, if there is one."""
        self._recent.extend(records if place is None else ([*record, place] for record in records))
        self._has_placeholders |= place is not None

    def keep_place(self, token_id: str) -> None:
        """Add a placeholder for an activity that is still running."""
        self._recent.append([token_id])
        self._has_placeholders = True

    def take(self) -> list[Record]:
        """Return the records of completed activities, and clear all records."""
        records = self.take_of(None)
        self.drop()
        return records

    def take_of(self, activity: str | None, *, called_off: bool = False) -> list[Record]:
        """Remove and return the records of one activity, or of all activities if it is None.

        The placeholders of running activities remain. So do the records of cancelled activities, unless `called_off` is
        set.
        """

        def is_requested(record: Record) -> bool:
            return (
                len(record) != _PLACEHOLDER_LENGTH
                and activity in (None, record[0])
                and (called_off or record[-1] is not True)
            )

        records = self._load_all()
        if self._has_placeholders:
            records = _fill_placeholders(records)
        self.drop()
        self._recent = [record for record in records if not is_requested(record)]
        self._has_placeholders = any(len(record) == _PLACEHOLDER_LENGTH for record in self._recent)
        return [record for record in records if is_requested(record)]

    def rename(self, names: Mapping[str, str]) -> None:
        """Replace the recorded activity IDs with those of another version of the process."""
        records = self._load_all()
        if records:
            has_placeholders = self._has_placeholders
            self.drop()
            self._recent = rename_activities(records, names)
            self._has_placeholders = has_placeholders

    def named(self) -> set[str]:
        """Return the IDs of all recorded activities, including nested ones."""
        return activities_in(self._load_all())

    def _load_all(self) -> list[Record]:
        names = [self._part_name(number) for number in range(self._archived_part_count)]
        self._parts.fetch(names)
        return [record for name in names for record in self._parts.value(name)] + self._recent

    def drop(self) -> None:
        """Forget all records."""
        for number in range(self._archived_part_count):
            self._parts.remove(self._part_name(number), stored=True)
        self._recent = []
        self._archived_part_count = 0
        self._has_placeholders = False

    def load(self, recent: list[Record], put_away: int = 0, *has_places: bool) -> None:
        """Restore the fields that `store` returned. `put_away` is the number of archived parts."""
        self._recent = recent
        self._archived_part_count = put_away
        self._has_placeholders = bool(has_places)

    def store(self) -> list[Any]:
        """Archive old records and return the fields to save with the scope, or none if it has no records."""
        while len(self._recent) >= 2 * RECORDS_PER_PART:
            self._parts.write(self._part_name(self._archived_part_count), self._recent[:RECORDS_PER_PART])
            self._recent = self._recent[RECORDS_PER_PART:]
            self._archived_part_count += 1
        if self._has_placeholders:
            return [self._recent, self._archived_part_count, True]
        if self._archived_part_count:
            return [self._recent, self._archived_part_count]
        return [self._recent] if self._recent else []

    def _part_name(self, number: int) -> str:
        return f"u:{self._host}:{number}"  # parts of tokens start with t, and parts of variables with v


def rename_activities(records: Iterable[Record], names: Mapping[str, str]) -> list[Record]:
    """Return the records with all activity IDs replaced, including nested ones. Placeholders have none."""
    renamed_records: list[Record] = []
    for record in records:
        if len(record) == _PLACEHOLDER_LENGTH:
            renamed_records.append(record)
            continue
        activity_id = names[record[0]]
        inner_records = rename_activities(record[2], names) if record[2] else record[2]
        renamed_records.append([activity_id, record[1], inner_records, *record[3:]])
    return renamed_records


def activities_in(records: Sequence[Record]) -> set[str]:
    """Return the IDs of the activities in these records, including nested ones."""
    activity_records = [record for record in records if len(record) != _PLACEHOLDER_LENGTH]
    return {record[0] for record in activity_records}.union(
        *(activities_in(record[2] or ()) for record in activity_records)
    )


def _fill_placeholders(records: list[Record]) -> list[Record]:
    """Move each record that has a placeholder to the placeholder's position."""
    records_by_token: dict[str, list[Record]] = {
        record[0]: [] for record in records if len(record) == _PLACEHOLDER_LENGTH
    }
    others = []
    for record in records:
        if len(record) == _TAGGED_RECORD_LENGTH and record[-1] in records_by_token:
            records_by_token[record[-1]].append(record[:-1])
        else:
            others.append(record)
    return [resolved for record in others for resolved in _resolve_placeholder(record, records_by_token)]


def _resolve_placeholder(record: Record, records_by_token: Mapping[str, list[Record]]) -> list[Record]:
    """Return the records that belong at this position. The placeholder of a running activity remains."""
    if len(record) == _PLACEHOLDER_LENGTH:
        return records_by_token[record[0]] or [record]
    return [record if record[-1] is True else record[:3]]
