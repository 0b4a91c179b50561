"""Imports a province's or cluster's list of stakeholder organisations in one transaction.

A `StoredImport` holds the parsed upload between its preview and its confirmation. Its `scope` is the unit's code.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import (
    StakeholderLine,
    mask_except_phones,
    read_stakeholders,
)
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, require_ready
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.participation.stakeholders.commands import entry_version
from saanphaen.workflows.participation.stakeholders.import_review import REJECTED, StakeholderImportReview
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.participation.stakeholders.queries import provinces_of
from saanphaen.workflows.participation.stakeholders.register import StakeholderRegister, lock_register, validate

MAX_ROWS: Final = 1_000


@dataclass(frozen=True, slots=True)
class ListFile:
    """The rows and findings that an import stores from a file."""

    lines: Sequence[StakeholderLine]
    findings: Sequence[ReaderFinding]


@dataclass(frozen=True, slots=True)
class WrittenEntry:
    """An entry's version after the import, and the values that the import replaced. A new entry has none."""

    code: str
    version: str
    before: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class ListRecord:
    """The entries and aliases that an import has written, which are needed to undo it."""

    entries: Sequence[WrittenEntry]
    aliases: Sequence[tuple[str, str]] = ()  # an office's code, and the key of its other name


class ListReader(TableReader):
    """Reads a list of stakeholders."""

    kinds = ("stakeholders",)

    def __init__(self, unit: str) -> None:
        self._unit = unit

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        reading = read_stakeholders(opened, choices, unit=self._unit)
        content = dump(ListFile(reading.lines, reading.findings))
        return ParsedFile(content, reading.interpretation, self.mask(opened, choices), rows=len(reading.lines))

    @override
    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        return mask_except_phones(opened)


def stored_stakeholder_file(stored: StoredImport) -> ListFile:
    """Return the rows and findings of an import."""
    return build(parse(stored.content), ListFile)


def locked_registers(uow: UnitOfWork, unit: str) -> list[StakeholderRegister]:
    """Check that the actor may edit a unit's register, and lock the register of each of its provinces."""
    access_of(uow).require_write(unit)
    return registers_of(uow, unit, lock=True)


def registers_of(read: UnitOfWork, unit: str, *, lock: bool = False) -> list[StakeholderRegister]:
    """Return a province's register, or those of a cluster's provinces with the lead province first."""
    return [StakeholderRegister(read.session, code, lock=lock) for code in provinces_of(read.session, unit, read.now)]


def lock_registers(uow: UnitOfWork, unit: str) -> None:
    """Do what `locked_registers` does, without loading the registers."""
    access_of(uow).require_write(unit)
    for province in provinces_of(uow.session, unit, uow.now):
        lock_register(uow.session, province)


def apply_list(
    uow: UnitOfWork, stored: StoredImport, *, shown: str, default_sector: str, same_as: Mapping[int, str] | None = None
) -> None:
    """Import a previewed list. `shown` is the fingerprint of the review that the user saw.

    `same_as` holds the office that the user chose for a row with near matches, by the index of the row.
    """
    registers = locked_registers(uow, stored.scope)
    require_ready(stored)
    file = stored_stakeholder_file(stored)
    review = StakeholderImportReview(stored.scope, registers, file.lines)
    if review.fingerprint != shown:
        raise PreviewOutdated(target=True)
    confirmed = review.confirmed_aliases(same_as) if same_as else []
    if confirmed:
        review = StakeholderImportReview(stored.scope, registers, file.lines, confirmed)
    aliases = []
    for code, key in confirmed:
        register = next(register for register in registers if code in register.offices)
        if register.entry(register.offices[code]).is_editable_by(stored.scope):
            register.set_alias(uow.session, code, key, is_confirmed=True)
            aliases.append((code, key))
    if review.counts["no_sector"]:
        validate({"sector": default_sector}, registers[0].province)
    written = _write_rows(uow, stored, review, default_sector)
    changed = sum(bool(entry.before) for entry in written)
    rejected = [line for line, row in zip(file.lines, review.rows, strict=True) if row.status in REJECTED]
    mark_applied(
        stored,
        outcome={"new": len(written) - changed, "changed": changed},
        now=uow.now,
        rejected=dump(ListFile(rejected, [*file.findings, *review.findings])),
        item_keys=[*(entry.code for entry in written), *(row.entry.code for row in review.rows if row.entry)],
    )
    stored.undo = dump(ListRecord(written, aliases))
    for register in registers:
        announce_offices(uow, register.province)


def _write_rows(
    uow: UnitOfWork, stored: StoredImport, review: StakeholderImportReview, default_sector: str
) -> list[WrittenEntry]:
    """Add the new offices of each register together, and then write the values of all rows."""
    changes = [
        (row, register, values)
        for row, register in zip(review.rows, review.register_by_row, strict=True)
        if (values := row.values | ({"sector": default_sector} if row.status == "no_sector" else {}))
    ]
    added = {}
    for register in dict.fromkeys(review.register_by_row):
        new = [(row.name, values["sector"]) for row, owner, values in changes if owner is register and not row.entry]
        added[register] = iter(register.add_all(uow, new, added_for=stored.scope))
    written = []
    for row, register, values in changes:
        office = register.offices[row.entry.code] if row.entry else next(added[register])
        before = {key: getattr(row.entry, key) for key in values} if row.entry else {}
        register.write(uow, office, values, reason=stored.name)
        written.append(WrittenEntry(office.code, entry_version(register.entry(office)), before))
    return written
