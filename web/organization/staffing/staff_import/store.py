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
"""The option in which an imported list stores the answers that also apply to the next list."""


class StaffReader(TableReader):
    """Reads the staff list of a province."""

    kinds = (ImportKind.STAFF.value,)

    def __init__(self, province: str, name: str) -> None:
        self.province = province
        self.name = name

    @override
    def read(self, opened: Opened, _kind: str, choices: Choices, /) -> Parsed:
        source = self.mask(opened, choices)
        staff_list = read_staff(source, province=self.province, name=self.name, choices=choices)
        return Parsed(dump_staff(staff_list), staff_list.interpretation, source, rows=len(staff_list.lines))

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
    """Return the answers and exclusions that are stored with an import."""
    options = options_of(kept)
    return Choice(
        options.get("answers", {}), frozenset(options.get("left_out", ())), frozenset(options.get("ending", ()))
    )


def reason_of(kept: StoredImport) -> str:
    """Return the reason that was typed so far."""
    return str(options_of(kept).get("reason", ""))


def earlier_choice(session: Session, province: str, lines: Sequence[StaffLine]) -> Choice:
    """Return the answers to a province's recent lists that apply to the same texts in a new list."""
    answers_by_text: Mapping[str, str] = {}
    for stored in reversed(recent_imports(session, ImportKind.STAFF, province)):
        if stored.state == ImportState.APPLIED:
            answers_by_text = {**lasting(answers_by_text), **options_of(stored).get(_SAID, {})}
        elif (choice := choice_of(stored)).answers or choice.left_out:
            answers_by_text = {**answers_by_text, **in_words(choice, load_staff(stored.content).lines)}
    return choice_from(answers_by_text, lines)


def with_answers(parsed: Parsed, previous: StoredImport) -> Parsed:
    """Carry the answers over when a file is parsed again. If that yields no rows, keep them for the next attempt."""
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
    kept.options = dump(as_options(choice, reason))
    kept.changed_at = now


def stored_report(outcome: Mapping[str, Any]) -> Report | None:
    """Return the report in an outcome. Earlier releases stored the sentences `reasons` and `staffing` instead."""
    from cattrs.preconf.json import make_converter

    return make_converter().structure(outcome["report"], Report) if "report" in outcome else None


def close(kept: StoredImport, choice: Choice, taken: Taken, *, now: dt.datetime) -> None:
    """Mark a list as imported and store its outcome. Only rejected lines and reusable answers are kept."""
    proposal = taken.proposal
    outcome = {
        "new": taken.new,
        "changed": taken.changed,
        "ended": taken.ended,
        "skipped": proposal.counts[State.SKIPPED],
        "offices": [office.name for office in proposal.offices],
        "report": asdict(report_of(proposal)),
        "sum": asdict(taken.sum)
        | {"again": [(proposal.lines[line].at.row, person_id) for line, person_id in taken.sum.again]},
    }
    rejected_lines = StaffList([proposal.lines[number] for number in sorted(proposal.whys)], [])
    keys = [str(term.known.id) for term in proposal.terms if term.known]
    mark_applied(kept, outcome=outcome, rejected=dump_staff(rejected_lines), now=now, item_keys=keys)
    kept.options = dump({_SAID: lasting(in_words(choice, proposal.lines))})
