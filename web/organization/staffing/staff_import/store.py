"""Reads a staff list for an import, and stores its answers and its outcome. Pages and commands share this module."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from workflows.imports.codec import build, dump, parse
from workflows.imports.drafts import draft_of, record_keys, with_draft
from workflows.imports.models import ImportKind, ImportState, StoredImport
from workflows.imports.readers.interpretation.choices import Choices
from workflows.imports.readers.sheets import Opened
from workflows.imports.reading import TableReader
from workflows.imports.store import Parsed, mark_applied, options_of, recent_imports
from workflows.organization.staff_import.answers import by_keys, choice_from, from_keys, in_words, lasting
from workflows.organization.staff_import.applying import Taken
from workflows.organization.staff_import.preview import Choice, State
from workflows.organization.staff_import.reader import StaffLine, StaffList, mask_staff, read_staff
from workflows.organization.staff_import.report import Report, report_of

_SAID: Final = "said"
"""Of a list that was taken, what holds for the next one."""


class StaffReader(TableReader):
    """Reads the staff list of a province."""

    kinds = (ImportKind.STAFF.value,)

    def __init__(self, province: str, name: str) -> None:
        self.province, self.name = province, name

    @override
    def read(self, opened: Opened, _kind: str, choices: Choices, /) -> Parsed:
        source = self.mask(opened, choices)
        listed = read_staff(source, province=self.province, name=self.name, choices=choices)
        return Parsed(dump_staff(listed), listed.interpretation, source, rows=len(listed.lines))

    @override
    def mask(self, opened: Opened, _choices: Choices, /) -> Opened:
        return mask_staff(opened)


def dump_staff(listed: StaffList) -> str:
    """Return a list as the content of an import."""
    return dump({"lines": listed.lines, "findings": listed.findings})


def load_staff(content: str) -> StaffList:
    """Return the list in the content of an import."""
    return build(parse(content), StaffList)


def choice_of(kept: StoredImport) -> Choice:
    """Return what was answered and left out so far."""
    said = options_of(kept)
    return Choice(said.get("answers", {}), frozenset(said.get("left_out", ())), frozenset(said.get("ending", ())))


def reason_of(kept: StoredImport) -> str:
    """Return the reason that was typed so far."""
    return str(options_of(kept).get("reason", ""))


def earlier_choice(session: Session, province: str, lines: Sequence[StaffLine]) -> Choice:
    """Return what was answered to the last lists of a province, as far as a new one has the same words."""
    said: Mapping[str, str] = {}
    for kept in reversed(recent_imports(session, ImportKind.STAFF, province)):
        if kept.state == ImportState.APPLIED:
            said = {**lasting(said), **options_of(kept).get(_SAID, {})}
        elif (choice := choice_of(kept)).answers or choice.left_out:
            said = {**said, **in_words(choice, load_staff(kept.content).lines)}
    return choice_from(said, lines)


def with_answers(parsed: Parsed, previous: StoredImport) -> Parsed:
    """Apply the answers to a new reading of the same file. A reading without rows keeps them for the next one."""
    before = choice_of(previous)
    answers = by_keys(before, _keys(previous.content)) if previous.content else draft_of(previous)
    choice = from_keys(answers, _keys(parsed.content)) if parsed.content else Choice()
    parsed = replace(parsed, options=as_options(replace(choice, ending=before.ending), reason_of(previous)))
    return parsed if parsed.content else with_draft(parsed, answers)


def _keys(content: str) -> list[str]:
    return record_keys(line.at for line in load_staff(content).lines)


def as_options(choice: Choice, reason: str = "") -> dict[str, object]:
    """Return the answers, the selected rows and the reason as the options of an import."""
    rows = {"left_out": sorted(choice.left_out), "ending": sorted(choice.ending)}
    return {"answers": dict(choice.answers), **rows, "reason": reason}


def choose(kept: StoredImport, choice: Choice, *, now: dt.datetime, reason: str = "") -> None:
    """Store the answers, the selected rows and the reason."""
    kept.options, kept.changed_at = dump(as_options(choice, reason)), now


def stored_report(outcome: Mapping[str, Any]) -> Report | None:
    """Return the report in an outcome. Earlier releases stored the sentences `reasons` and `staffing` instead."""
    from cattrs.preconf.json import make_converter

    return make_converter().structure(outcome["report"], Report) if "report" in outcome else None


def close(kept: StoredImport, choice: Choice, taken: Taken, *, now: dt.datetime) -> None:
    """Note that a list was taken, and forget all of it but the lines that came back, and answers that go on."""
    found = taken.proposal
    outcome = {
        "new": taken.new,
        "changed": taken.changed,
        "ended": taken.ended,
        "skipped": found.counts[State.SKIPPED],
        "offices": [office.name for office in found.offices],
        "report": asdict(report_of(found)),
        "sum": asdict(taken.sum) | {"again": [(found.lines[line].at.row, who) for line, who in taken.sum.again]},
    }
    left = StaffList([found.lines[number] for number in sorted(found.whys)], [])
    keys = [str(term.known.id) for term in found.terms if term.known]
    mark_applied(kept, outcome=outcome, rejected=dump_staff(left), now=now, item_keys=keys)
    kept.options = dump({_SAID: lasting(in_words(choice, found.lines))})
