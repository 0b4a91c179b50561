"""Finds the office that an unknown name in a staff list may mean, by the rule of `workflows.imports.pairing`.

Two offices are worth a question if one name is a respelling of the other, or if the list has a person at the unknown
office whom the register has at the other one.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.imports.pairing import Record, name_likeness, pair_records
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, RegisterSnapshot
from saanphaen.workflows.organization.structure.similar_offices import distinctive_part, respelling_likeness

_NEARLY_EQUAL: Final = 0.85
_MAX_SPELLINGS: Final = 3
"""How many unknown names can be suggested as respellings of one office. The rule pairs one to one in each round."""


def suggest_offices(
    names: Mapping[str, str],
    numbers: Mapping[str, Sequence[int]],
    lines: Mapping[int, StaffLine],
    register: RegisterSnapshot,
) -> dict[str, str]:
    """Return what each unknown office may be: the code of a registered office, or the key of an earlier unknown one.

    Args:
        names: The name of each unknown office, by its key and in the order of the list.
        numbers: The lines of each unknown office.
        lines: All lines.
        register: The register of one province.
    """
    if not names:
        return {}
    province = register.province
    order = {key: index for index, key in enumerate(names)}
    # A provincial office may also be misspelt within the list itself.
    known_names = {office.code: office.name for office in open_offices(register)}
    known_names |= {key: name for key, name in names.items() if "จังหวัด" in name}
    records = [Record(key, distinctive_part(name, province)) for key, name in known_names.items()]
    lines_per_name = Counter(name_key(line.name) for line in lines.values())
    office_of_staff: dict[str, str] = {}
    unknown = []
    for key, name in names.items():
        only_lines = (lines[number] for number in numbers[key] if lines_per_name[name_key(lines[number].name)] == 1)
        anchors = {f"staff:{code}:{key}": code for line in only_lines for code in _offices_of(line, name, register)}
        office_of_staff |= anchors
        unknown.append(Record(key, distinctive_part(name, province), anchors=anchors))
    records += [
        Record(anchor, distinctive_part(register.offices[code].name, province), anchors=[anchor])
        for anchor, code in office_of_staff.items()
    ]

    def may_pair(key: str, other: str) -> bool:
        if other in office_of_staff:
            return other == f"staff:{office_of_staff[other]}:{key}"
        return order.get(other, -1) < order[key] and respelling_likeness(names[key], known_names[other], province) > 0

    suggestions: dict[str, str] = {}
    for _round in range(_MAX_SPELLINGS):
        pairs = pair_records(records, [new for new in unknown if new.key not in suggestions], {}, may_pair=may_pair)
        if not pairs:
            break
        suggestions |= {key: office_of_staff.get(pair.gone, pair.gone) for key, pair in pairs.items()}
    return suggestions


def open_offices(register: RegisterSnapshot) -> Iterator[KnownOffice]:
    """Yield the open offices in the register's province."""
    prefix = f"{register.province}-"
    return (office for office in register.offices.values() if office.code.startswith(prefix) and not office.is_closed)


def _offices_of(line: StaffLine, name: str, register: RegisterSnapshot) -> Iterator[str]:
    """Yield the open offices at which the person of a line has a job.

    Another start means a transfer instead, unless the office has nearly the listed `name`.
    """
    people = (
        *register.people_by_email.get(line.email or "", ()),
        *register.people_by_name.get(name_key(line.name), ()),
    )
    for person in people:
        for term in register.terms_by_person.get(person, ()):
            code = split_group(term.position)[1]
            if not register.covers_office(code) or register.offices[code].is_closed:
                continue
            is_same_term = day_of(term.start) == line.start if line.start else term.is_unexpired(register.now)
            is_respelt = name_likeness(name, register.offices[code].name) >= _NEARLY_EQUAL
            if (is_same_term or is_respelt) and register.is_job(term.position):
                yield code
