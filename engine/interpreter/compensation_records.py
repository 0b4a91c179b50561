"""What is completed in a scope and can be undone: the newest stand with the scope, older ones in parts of their own.

A step of a long run then neither reads nor writes what was done long before it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final

from engine.interpreter.state_parts import Parts

Record = list[Any]
IN_A_PART: Final = 100
"""How many records are put away together; stands in saved state."""
_PLACE: Final = 1  # fields of a place that is kept, and of a record that goes to one
_PLACED: Final = 4


class Records:
    """The records of one scope, in the order of their completion.

    What a boundary event began beside an activity that went on is undone before that activity (BPMN 2.0.2, 13.5.5): the
    activity's place is kept when the event happens, and its record goes there. A place is a record of nothing but the
    activity's token; the token stands at the end of the record, too.
    """

    def __init__(self, parts: Parts, host: str) -> None:
        self._parts = parts
        self._host = host  # id of the sub-process's token; empty for the process
        self._recent: list[Record] = []
        self._put_away = 0  # parts
        self._has_places = False

    def add(self, records: Iterable[Record], place: str | None = None) -> None:
        """Take up what is completed now, at the place that was kept for it if there is one."""
        self._recent.extend(records if place is None else ([*record, place] for record in records))
        self._has_places |= place is not None

    def keep_place(self, token_id: str) -> None:
        """Keep the present place for an activity that still runs."""
        self._recent.append([token_id])
        self._has_places = True

    def take(self) -> list[Record]:
        """Hand out the records of what was completed; none is left."""
        found = self.take_of(None)
        self.drop()
        return found

    def take_of(self, activity: str | None, *, called_off: bool = False) -> list[Record]:
        """Hand out the records of an activity, or all; others stay, as do the places of what still runs.

        Those of what was called off before its end stay, too, unless they are asked for.
        """

        def is_meant(one: Record) -> bool:
            return len(one) != _PLACE and activity in (None, one[0]) and (called_off or one[-1] is not True)

        found = self._all()
        if self._has_places:
            found = _in_their_places(found)
        self.drop()
        self._recent = [one for one in found if not is_meant(one)]
        self._has_places = any(len(one) == _PLACE for one in self._recent)
        return [one for one in found if is_meant(one)]

    def rename(self, names: Mapping[str, str]) -> None:
        """Name the activities that are recorded as another version of the process does."""
        found = self._all()
        if found:
            has_places = self._has_places
            self.drop()
            self._recent, self._has_places = renamed(found, names), has_places

    def named(self) -> set[str]:
        """Return the activities that are recorded, and those inside of them."""
        return activities_in(self._all())

    def _all(self) -> list[Record]:
        names = [self._name(number) for number in range(self._put_away)]
        self._parts.fetch(names)
        return [record for name in names for record in self._parts.value(name)] + self._recent

    def drop(self) -> None:
        """Forget all records."""
        for number in range(self._put_away):
            self._parts.remove(self._name(number), stored=True)
        self._recent, self._put_away, self._has_places = [], 0, False

    def load(self, recent: list[Record], put_away: int = 0, *has_places: bool) -> None:
        """Take up what the scope's row says."""
        self._recent, self._put_away, self._has_places = recent, put_away, bool(has_places)

    def store(self) -> list[Any]:
        """Put away what is old; returns what the scope's row is to say, nothing when there are no records."""
        while len(self._recent) >= 2 * IN_A_PART:
            self._parts.write(self._name(self._put_away), self._recent[:IN_A_PART])
            self._recent = self._recent[IN_A_PART:]
            self._put_away += 1
        if self._has_places:
            return [self._recent, self._put_away, True]
        if self._put_away:
            return [self._recent, self._put_away]
        return [self._recent] if self._recent else []

    def _name(self, number: int) -> str:
        return f"u:{self._host}:{number}"  # names of tokens begin with t, those of variables with v


def renamed(records: Iterable[Record], names: Mapping[str, str]) -> list[Record]:
    """Return records with their activities, and those inside, under other names; places that are kept have none."""
    return [
        record
        if len(record) == _PLACE
        else [names[record[0]], record[1], record[2] and renamed(record[2], names), *record[3:]]
        for record in records
    ]


def activities_in(records: Sequence[Record]) -> set[str]:
    """Return the activities of records, and those inside of them."""
    found = [record for record in records if len(record) != _PLACE]
    return {record[0] for record in found}.union(*(activities_in(record[2] or ()) for record in found))


def _in_their_places(records: list[Record]) -> list[Record]:
    placed: dict[str, list[Record]] = {record[0]: [] for record in records if len(record) == _PLACE}
    others = []
    for record in records:
        if len(record) == _PLACED and record[-1] in placed:
            placed[record[-1]].append(record[:-1])
        else:
            others.append(record)
    return [one for record in others for one in _at_its_place(record, placed)]


def _at_its_place(record: Record, placed: Mapping[str, list[Record]]) -> list[Record]:
    """Return what stands where a record does; a place whose activity still runs stays one."""
    if len(record) == _PLACE:
        return placed[record[0]] or [record]
    return [record if record[-1] is True else record[:3]]
