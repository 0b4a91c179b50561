"""Pairs the records of a file's second version with those of the first: projects, chapters, people and offices.

An import first matches what is certainly the same, such as an equal name in the same place. That leaves the stored
records that have *gone* from the file, and the file's *new* records. `pair_records` proposes pairs of them.
It never decides, so the import must store nothing while a pair `is_open`.

    gone = [Record("p7", "วิทยา สุขสวัสด์", {"office": "OPM", "start": "2025-10-01"})]
    new = [Record("12", "วิทยา สุขสวัสดิ์", {"office": "OPM", "start": "2025-10-01", "email": "w@example.org"})]
    pair_records(gone, new, {})                 # {"12": Pair("12", "p7", None)}: ask the user
    pair_records(gone, new, {"12": "p7"})       # the pair `is_same`: apply the changed values to p7
    pair_records(gone, new, {"12": DIFFERENT})  # the pair is neither: add the record

Two records are similar if they share an anchor, or if enough of their fields agree. The less alike the names are, the
more fields must agree. An answer may name any gone record, so that the user can pair two that are not similar.

The macros of `web/templates/imports/_pairs.html` ask the questions, and `with_pair` adds a pair that was made by hand.
"""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final, NamedTuple

DIFFERENT: Final = ""
"""The answer that a new record is none of the gone ones."""

_RESPELT: Final = 0.88
_CLOSE: Final = 0.75
_PARTLY_ALIKE: Final = 0.5
"""The shares of their characters that two names must have in common for these degrees of likeness."""
_MAX_RESPELT_CHARACTERS: Final = 4  # in both names together; more can name another village
_MIN_CONTAINED_LENGTH: Final = 5
_LEAD_OF_UNLIKE_NAMES: Final = 3
_MAX_NAME_LENGTH: Final = 300
_MAX_REPLACED_IN_A_ROW: Final = 5
_NEIGHBOUR_BUDGET: Final = 2_000
"""The new records share this many neighbours on each side in each order, but each has at least one."""
_NUMBER: Final = re.compile(r"\d+")


@dataclass(frozen=True, slots=True)
class Record:
    """A record of either version. All texts are compared as they are, so the caller normalises them.

    Attributes:
        key: Identifies the record in answers. It is not empty.
        name: The name without what most names share, such as a person's title.
        fields: The other values. A field counts only if both records have a value in it.
        anchors: Texts that make two records similar whatever else differs, such as "email:" and an address, or a
            place in the file from `replaced_places`.
    """

    key: str
    name: str
    fields: Mapping[str, str] = field(default_factory=dict)
    anchors: Collection[str] = ()


class Pair(NamedTuple):
    """The keys of a new and a gone record, and the user's answer for the new one, if there is any."""

    new: str
    gone: str
    answer: str | None

    @property
    def is_open(self) -> bool:
        """Whether the user has yet to say if the two are the same."""
        return self.answer is None

    @property
    def is_same(self) -> bool:
        """Whether the user has said that the two are the same."""
        return self.answer == self.gone


def pair_records(
    gone: Sequence[Record],
    new: Sequence[Record],
    answers: Mapping[str, str],
    *,
    may_pair: Callable[[str, str], bool] | None = None,
) -> dict[str, Pair]:
    """Return the pairs by the key of their new record, in the order of `new`.

    The user's pairs come first, and the others are made one to one, the most similar first. A rejected pair is
    returned too, so that its answer can be changed, but its gone record is free for another question.

    Args:
        gone: The stored records that the file no longer has.
        new: The file's records that match no stored one.
        answers: The key of a gone record, or `DIFFERENT`, by the key of a new one. Others are ignored.
        may_pair: Receives the keys of a new and a gone record, and returns whether to propose them.
    """
    free = {record.key for record in gone}
    pairs: dict[str, Pair] = {}
    for record in new:
        if (answer := answers.get(record.key)) in free:
            pairs[record.key] = Pair(record.key, answer, answer)
            free.remove(answer)
    unpaired = [record for record in new if record.key not in pairs]
    for new_key, gone_key in _similar_pairs([record for record in gone if record.key in free], unpaired):
        if new_key in pairs or (may_pair and not may_pair(new_key, gone_key)):
            continue
        if answers.get(new_key) == DIFFERENT:
            pairs[new_key] = Pair(new_key, gone_key, DIFFERENT)
        elif gone_key in free:
            pairs[new_key] = Pair(new_key, gone_key, None)
            free.remove(gone_key)
    return {record.key: pairs[record.key] for record in new if record.key in pairs}


def with_pair(answers: Mapping[str, str], new_key: str, gone_key: str) -> dict[str, str]:
    """Return the answers with a pair that the user made by hand. It replaces earlier answers about either record."""
    if not (new_key and gone_key):
        return dict(answers)
    return {key: answer for key, answer in answers.items() if answer != gone_key} | {new_key: gone_key}


def replaced_places(keys: Sequence[str], kept: Collection[str]) -> dict[str, str]:
    """Return an anchor for each record of one version that is not `kept`, made from the kept records around it.

    A new record thus shares an anchor with the gone record whose place it takes, even if nothing else is alike. Call
    this for both versions, with the same key for a record that they both have. A long run of records gets no anchors,
    because it is more likely another list.
    """
    runs = [(is_kept, list(run)) for is_kept, run in groupby(keys, kept.__contains__)]
    places: dict[str, str] = {}
    for index, (is_kept, run) in enumerate(runs):
        if not is_kept and len(runs) > 1 and len(run) <= _MAX_REPLACED_IN_A_ROW:
            above = runs[index - 1][1][-1] if index else ""
            below = runs[index + 1][1][0] if index + 1 < len(runs) else ""
            places |= dict.fromkeys(run, f"between:{above}:{below}")
    return places


def name_likeness(first: str, second: str) -> float:
    """Return the share of their characters that two names have in common, from 0 to 1."""
    from rapidfuzz.distance import Indel  # most imports have nothing to compare

    return Indel.normalized_similarity(first[:_MAX_NAME_LENGTH], second[:_MAX_NAME_LENGTH])


def _similar_pairs(gone: Sequence[Record], new: Sequence[Record]) -> list[tuple[str, str]]:
    """Return the keys of the new and gone records that are similar, the most similar first."""
    if not (gone and new):
        return []
    from rapidfuzz.distance import Indel

    gone_names = [record.name[:_MAX_NAME_LENGTH] for record in gone]
    ranked = []
    for new_index, gone_indexes in enumerate(_candidates(gone, new)):
        record = new[new_index]
        name = record.name[:_MAX_NAME_LENGTH]
        values = [(title, value) for title, value in record.fields.items() if value]
        anchors = set(record.anchors)
        for gone_index in gone_indexes:
            old = gone[gone_index]
            lead = _lead_of_agreeing_fields(values, old.fields)
            is_anchored = not anchors.isdisjoint(old.anchors)
            if lead < -1 and not is_anchored:
                continue
            likeness = Indel.normalized_similarity(name, gone_names[gone_index])
            if is_anchored or lead >= _required_lead(name, gone_names[gone_index], likeness):
                # An equal name weighs as much as four fields, and an anchor as much as two.
                ranked.append((-(4 * likeness + lead + 2 * is_anchored), new_index, gone_index))
    return [(new[new_index].key, gone[gone_index].key) for _score, new_index, gone_index in sorted(ranked)]


def _lead_of_agreeing_fields(values: Sequence[tuple[str, str]], old_fields: Mapping[str, str]) -> int:
    """Return by how many the agreeing fields outnumber the differing ones.

    A repeated value, such as one amount in each of five years, counts once.
    """
    agreeing = set()
    differing = set()
    for title, value in values:
        old_value = old_fields.get(title)
        if old_value == value:
            agreeing.add(value)
        elif old_value:
            differing.add((old_value, value))
    return len(agreeing) - len(differing)


def _required_lead(first: str, second: str, likeness: float) -> int:
    """Return by how many the agreeing fields must outnumber the differing ones, for records with these names."""
    unshared = round((1 - likeness) * (len(first) + len(second)))
    if (
        likeness >= _RESPELT
        and unshared <= _MAX_RESPELT_CHARACTERS
        and _NUMBER.findall(first) == _NUMBER.findall(second)
    ):
        return -1
    shorter, longer = (first, second) if len(first) < len(second) else (second, first)
    if likeness >= _CLOSE or (len(shorter) >= _MIN_CONTAINED_LENGTH and shorter in longer):
        return 0
    if likeness >= _PARTLY_ALIKE or not set(first.split()).isdisjoint(second.split()):
        return 2
    return _LEAD_OF_UNLIKE_NAMES


def _candidates(gone: Sequence[Record], new: Sequence[Record]) -> Iterator[Collection[int]]:
    """Yield the indexes of the gone records to compare with each new one.

    Comparing all would take quadratic time. The gone records are therefore sorted by their names and by their fields,
    forwards and backwards, and a new record meets only its neighbours in each order. A correction leaves the beginning
    or the end of at least one of these as it was. Those that share an anchor are sorted by name. Among thousands of
    new records, one whose fields identify a gone record meets only that one.
    """
    reach = max(1, _NEIGHBOUR_BUDGET // len(new))
    if len(gone) <= 2 * reach:
        yield from (range(len(gone)) for _record in new)
        return
    twins = _twins(gone, new) if len(new) > _NEIGHBOUR_BUDGET else {}
    taken = set(twins.values())
    titles = sorted({title for old in gone for title in old.fields} & {title for row in new for title in row.fields})
    anchors = {anchor for old in gone for anchor in old.anchors} & {anchor for row in new for anchor in row.anchors}

    def sort_keys(record: Record) -> Iterator[tuple[str, str]]:
        """Yield the name of each order that a record is in, and its key in that order."""
        values = [record.fields.get(title, "") for title in titles]
        yield "name", record.name
        yield "name backwards", record.name[::-1]
        yield "fields", "\0".join((*values, record.name))
        yield "fields backwards", "\0".join((*reversed(values), record.name))
        for anchor in anchors.intersection(record.anchors):
            yield f"anchor {anchor}", record.name

    entries: defaultdict[str, list[tuple[str, int]]] = defaultdict(list)
    for index, record in enumerate(gone):
        for order, key in () if index in taken else sort_keys(record):
            entries[order].append((key, index))
    orders = {order: tuple(zip(*sorted(keyed), strict=True)) for order, keyed in entries.items()}
    for new_index, record in enumerate(new):
        if new_index in twins:
            yield (twins[new_index],)
            continue
        neighbours: set[int] = set()
        for order, key in sort_keys(record):
            if order in orders:
                keys, indexes = orders[order]
                position = bisect_left(keys, key)
                neighbours.update(indexes[max(0, position - reach) : position + reach])
        yield neighbours


def _twins(gone: Sequence[Record], new: Sequence[Record]) -> dict[int, int]:
    """Return the index of a gone record by that of a new one, where only these two have their many equal fields."""

    def unique(records: Sequence[Record]) -> dict[frozenset[tuple[str, str]], int | None]:
        indexes: dict[frozenset[tuple[str, str]], int | None] = {}
        for index, record in enumerate(records):
            if len(set(filter(None, record.fields.values()))) >= _LEAD_OF_UNLIKE_NAMES:
                fields = frozenset(record.fields.items())
                indexes[fields] = None if fields in indexes else index
        return indexes

    gone_indexes = unique(gone)
    found = ((index, gone_indexes.get(fields)) for fields, index in unique(new).items())
    return {index: twin for index, twin in found if index is not None and twin is not None}
