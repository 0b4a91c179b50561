"""Reads a staff list for an import, and stores its answers and its outcome. Pages and commands share this module."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.drafts import draft_of, record_keys, with_draft
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList, mask_staff, read_staff
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, options_of, recent_imports
from saanphaen.workflows.organization.staff_import.answers import (
    answers_by_content,
    answers_by_keys,
    choice_from_keys,
    choice_from_saved_answers,
    lasting_answers,
)
from saanphaen.workflows.organization.staff_import.applying import StaffImportResult
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices
from saanphaen.workflows.organization.staff_import.report import StaffImportReport, report_of

_REUSABLE_ANSWERS: Final = "said"
"""The option in which an imported list stores the answers that also apply to the next list."""


class StaffReader(TableReader):
    """Reads the staff list of a province."""

    kinds = (ImportKind.STAFF.value,)

    def __init__(self, province: str, name: str) -> None:
        self.province = province
        self.name = name

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        source = self.mask(opened, choices)
        staff_list = read_staff(source, province=self.province, name=self.name, choices=choices)
        return ParsedFile(dump_staff(staff_list), staff_list.interpretation, source, rows=len(staff_list.lines))

    @override
    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        return mask_staff(opened)


def dump_staff(staff_list: StaffList) -> str:
    """Return a list as the content of an import."""
    return dump({"lines": staff_list.lines, "findings": staff_list.findings})


def load_staff(content: str) -> StaffList:
    """Return the list in the content of an import."""
    return build(parse(content), StaffList)


def choice_of(stored: StoredImport) -> StaffImportChoices:
    """Return the answers and exclusions that are stored with an import."""
    options = options_of(stored)
    return StaffImportChoices(
        options.get("answers", {}), frozenset(options.get("left_out", ())), frozenset(options.get("ending", ()))
    )


def reason_of(stored: StoredImport) -> str:
    """Return the reason that was typed so far."""
    return str(options_of(stored).get("reason", ""))


def earlier_choice(session: Session, province: str, lines: Sequence[StaffLine]) -> StaffImportChoices:
    """Return the answers to a province's recent lists that apply to the same texts in a new list."""
    answers_by_text: Mapping[str, str] = {}
    for stored in reversed(recent_imports(session, ImportKind.STAFF, province)):
        if stored.state == ImportState.APPLIED:
            answers_by_text = {**lasting_answers(answers_by_text), **options_of(stored).get(_REUSABLE_ANSWERS, {})}
        elif (choice := choice_of(stored)).answers or choice.left_out:
            answers_by_text = {**answers_by_text, **answers_by_content(choice, load_staff(stored.content).lines)}
    return choice_from_saved_answers(answers_by_text, lines)


def with_answers(parsed: ParsedFile, previous: StoredImport) -> ParsedFile:
    """Carry the answers over when a file is parsed again. If that yields no rows, keep them for the next attempt."""
    before = choice_of(previous)
    answers = answers_by_keys(before, _keys(previous.content)) if previous.content else draft_of(previous)
    choice = choice_from_keys(answers, _keys(parsed.content)) if parsed.content else StaffImportChoices()
    parsed = replace(parsed, options=as_options(replace(choice, ending=before.ending), reason_of(previous)))
    return parsed if parsed.content else with_draft(parsed, answers)


def _keys(content: str) -> list[str]:
    return record_keys(line.at for line in load_staff(content).lines)


def as_options(choice: StaffImportChoices, reason: str = "") -> dict[str, object]:
    """Return the answers, the selected rows and the reason as the options of an import."""
    rows = {"left_out": sorted(choice.left_out), "ending": sorted(choice.ending)}
    return {"answers": dict(choice.answers), **rows, "reason": reason}


def save_choice(stored: StoredImport, choice: StaffImportChoices, *, now: dt.datetime, reason: str = "") -> None:
    """Store the answers, the selected rows and the reason."""
    stored.options = dump(as_options(choice, reason))
    stored.changed_at = now


def stored_report(outcome: Mapping[str, Any]) -> StaffImportReport:
    """Return the report in an outcome."""
    from cattrs.preconf.json import make_converter

    return make_converter().structure(outcome["report"], StaffImportReport)


def finish_import(
    stored: StoredImport, choice: StaffImportChoices, result: StaffImportResult, *, now: dt.datetime
) -> None:
    """Mark a list as imported and store its outcome. Only rejected lines and reusable answers are kept."""
    proposal = result.proposal
    outcome = {
        "new": result.new,
        "changed": result.changed,
        "ended": result.ended,
        "skipped": proposal.counts[LineState.SKIPPED],
        "offices": [office.name for office in proposal.offices],
        "renamed_offices": [office.name for office in proposal.renamed_offices],
        "report": asdict(report_of(proposal)),
        "sum": asdict(result.totals)
        | {"again": [(proposal.lines[line].at.row, person_id) for line, person_id in result.totals.again]},
    }
    rejected_lines = StaffList([proposal.lines[number] for number in sorted(proposal.whys)], [])
    keys = [str(term.known.id) for term in proposal.terms if term.known]
    mark_applied(stored, outcome=outcome, rejected=dump_staff(rejected_lines), now=now, item_keys=keys)
    stored.options = dump({_REUSABLE_ANSWERS: lasting_answers(answers_by_content(choice, proposal.lines))})
