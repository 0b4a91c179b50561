"""Shows a person or office of the register beside the one in a staff list that may be its second version."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.imports.spreadsheets import FIELDS
from saanphaen.web.organization.staffing.staff_import.labels import proposed_position_title
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staff_import.office_matching import RENAME
from saanphaen.workflows.organization.staff_import.pairs.people import GonePerson
from saanphaen.workflows.organization.staff_import.people_matching import written_name
from saanphaen.workflows.organization.staff_import.preview import StaffImportProposal
from saanphaen.workflows.organization.staff_import.questions import QuestionKind, StaffImportQuestion

_MAX_STAFF_NAMED: Final = 4


@dataclass(frozen=True, slots=True)
class HandPairing:
    """The new and the gone records that the user can pair. A new one has a question's key, a gone one an answer."""

    new: Sequence[tuple[str, str]]
    gone: Sequence[tuple[str, str]]


def side_by_side(question: StaffImportQuestion, proposal: StaffImportProposal) -> list[tuple[str, str, str]]:
    """Return the label, the register's text and the list's text of each value of a pair, starting with the name."""
    if not question.paired_with:
        return []
    lines = [proposal.lines[number] for number in question.lines]
    if question.asked is QuestionKind.OFFICE:
        staff = [proposal.known[person] for person in proposal.staff_by_office[question.paired_with]]
        return [
            (str(FIELDS["unit"]), proposal.names[question.paired_with], question.words),
            (_("Staff"), _few_of(staff), _few_of(map(written_name, lines))),
        ]
    gone = proposal.gone_people[question.paired_with]
    line = lines[0]
    email = next((other.email for other in lines if other.email), "")
    # Typing the name of somebody at another unit must not reveal their address.
    is_email_shown = not gone.is_outsider or gone.person.email == email
    registered = {"name": gone.person.name, "email": gone.person.email if is_email_shown else ""}
    if term := gone.term:
        end = last_day(term.end)
        registered |= {
            "position": term.title,
            "unit": proposed_position_title(term.position, proposal),
            "from": long_date(day_of(term.start)),
            "to": long_date(end) if end else "",
        }
    listed = {
        "name": question.words,
        "position": line.position or "",
        "unit": proposed_position_title(proposal.positions[question.lines[0]], proposal),
        "email": email,
        "from": long_date(line.start) if line.start else "",
        "to": long_date(line.end) if line.end else "",
    }
    return [(str(FIELDS[name]), registered.get(name, ""), text) for name, text in listed.items()]


def people_to_pair(proposal: StaffImportProposal) -> HandPairing:
    """Return the list's unmatched people, and the unit's people whom it does not name."""
    taken = {question.paired_with for question in proposal.questions if question.answer.startswith("person:")}
    gone = [gone for gone in proposal.gone_people.values() if not gone.is_outsider and gone.person.id not in taken]
    new = [
        (f"person:{number}", _("%(name)s, row %(row)s", name=listed.name, row=proposal.lines[number].at.row))
        for listed in proposal.unmatched_people
        for number in listed.lines[:1]
    ]
    labelled = [(f"person:{person.person.id}", _gone_label(person, proposal)) for person in gone]
    return HandPairing(new, sorted(labelled, key=lambda option: option[1]))


def offices_to_pair(proposal: StaffImportProposal) -> HandPairing:
    """Return the list's unknown offices, and the registered ones that it does not name."""
    questions = [question for question in proposal.questions if question.asked is QuestionKind.OFFICE]
    new = [(question.key, question.words) for question in questions if not question.answer.startswith(RENAME)]
    gone = [(f"{RENAME}{code}", proposal.names[code]) for code in proposal.gone_offices]
    return HandPairing(new, sorted(gone, key=lambda option: option[1]))


def _gone_label(gone: GonePerson, proposal: StaffImportProposal) -> str:
    office = proposal.names.get(split_group(gone.term.position)[1], "") if gone.term else ""
    return " · ".join(filter(None, (gone.person.name, office)))


def _few_of(names: Iterable[str]) -> str:
    distinct = sorted(set(names))
    return ", ".join(distinct[:_MAX_STAFF_NAMED]) + (" …" if len(distinct) > _MAX_STAFF_NAMED else "")
