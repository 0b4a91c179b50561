"""The labels, questions and rejection reasons of a staff list import."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.escalation import present_names
from web.core.text.formatting import long_date
from web.core.text.imports.spreadsheets import FIELDS
from workflows.organization.roles import UnitKind, split_group
from workflows.organization.staff_import.missing_staff import PART, WHOLE
from workflows.organization.staff_import.office_matching import OWN
from workflows.organization.staff_import.people_matching import OTHER, written_name
from workflows.organization.staff_import.preview import Proposal, State
from workflows.organization.staff_import.proposed_term import Change
from workflows.organization.staff_import.questions import LEAVE, NOBODY, Asked, Question
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.report import Rejection, Report, other_row, rejection_of
from workflows.organization.staff_import.returning_staff import AGAIN
from workflows.organization.staff_import.spellings import KEEP, PLACE, TAKE
from workflows.organization.staff_import.term_dates import IN_TURN, NO_END, UNTIL

REASONS: Final[Mapping[Reason, LazyString]] = {
    Reason.ACTING: _l("Somebody acts in this position. Enter the order with its number and date at the position."),
    Reason.ALONE: _l("One person at a time holds this position, and row %(line)s was chosen."),
    Reason.CLOSED: _l("This office is closed."),
    Reason.ELSEWHERE: _l("This office is in another province. Import it there."),
    Reason.HELD: _l("Somebody else held this position at that time."),
    Reason.LEFT_OUT: _l("It was left out."),
    Reason.NO_NAME: _l("The row names nobody."),
    Reason.NO_OFFICE: _l("The row names no office."),
    Reason.NOT_YOURS: _l("You do not have permission to fill this position. Ask an administrator."),
    Reason.OPEN: _l("A question about it was not answered."),
    Reason.OVER: _l("This term has ended. Add its start date if you want to record it."),
    Reason.PERIOD: _l("The last day is before the first."),
    Reason.KNOWN_EMAIL: _l(
        "%(text)s has the same address: what is sent there reaches both, and only one of them signs in with it."
    ),
    Reason.SHARED_EMAIL: _l("Row %(line)s has the same address: what is sent there reaches both."),
    Reason.UNREADABLE: _l("“%(text)s” cannot be read."),
}
STATES: Final[Mapping[State, LazyString]] = {
    State.NEW: _l("new"),
    State.CHANGED: _l("existing, with changes"),
    State.KNOWN: _l("already registered"),
    State.SKIPPED: _l("no planning duties"),
    State.BACK: _l("not imported"),
}
KINDS: Final[Mapping[UnitKind, LazyString]] = {
    UnitKind.AGENCY: _l("a government office"),
    UnitKind.DISTRICT: _l("a district"),
    UnitKind.LOCAL: _l("a local government"),
    UnitKind.CIVIL: _l("a civil society organisation"),
    UnitKind.BUSINESS: _l("a private-sector organisation"),
}
"""The kinds of offices that an import can create."""
CHANGES: Final[Mapping[Change, LazyString]] = {
    Change.ENDS: _l("Up to and including %(until)s"),
    Change.GOES_ON: _l("Continues"),
    Change.TITLE: _l("Position in the list: %(title)s"),
}
QUESTIONS: Final[Mapping[Asked, LazyString]] = {
    Asked.OFFICE: _l("Which office is “%(words)s”?"),
    Asked.ROLE: _l("What part does “%(words)s” have in planning?"),
    Asked.PERSON: _l("Is %(words)s already in the register?"),
    Asked.HOLDER: _l("Who is %(words)s? One person at a time holds this position."),
    Asked.PLANNER: _l("Who does the planning work of %(words)s? Nobody would receive its tasks."),
    Asked.SECRETARY: _l(
        "Who is %(words)s? This person records the committee's resolutions and must not write the plan."
    ),
    Asked.RETURN: _l("The term of %(words)s in this position was ended, but the list names them. Have they returned?"),
    Asked.WHOLE: _l("Does the list name everybody in these positions?"),
    Asked.REMARK: _l("The list remarks on %(words)s. Is that the last day?"),
    Asked.SPELLING: _l("%(field)s of %(words)s: which is right?"),
}
_ANSWERS: Final[Mapping[str, LazyString]] = {
    LEAVE: _l("Leave it out for now"),
    NOBODY: _l("Nobody for now"),
    OWN: _l("None: works in the provincial office"),
    OTHER: _l("No, somebody else"),
    WHOLE: _l("Yes, everybody: show who is not in it"),
    PART: _l("No, only some of them"),
    IN_TURN: _l("Each until the next one starts"),
    AGAIN: _l("Yes, from today"),
    NO_END: _l("No: leave the end open"),
}

_VACANCIES: Final = (Asked.PLANNER, Asked.SECRETARY)
_NO: Final = _l("No: leave the row out")
_QUOTING: Final[Mapping[str, LazyString]] = {
    "same": _l("The same as %(text)s"),
    UNTIL: _l("Yes, the last day is %(text)s"),
    KEEP: _l("%(text)s: as in the register"),
    TAKE: _l("%(text)s: as in the list"),
}


def reason_words(why: Why, proposal: Proposal) -> str:
    """Describe a reason, prefixed with the name of the column that it concerns."""
    return _reason_words(why, other_row(why, proposal))


def _reason_words(reason: Why, row: int | None) -> str:
    message = str(REASONS[reason.reason]) % {"line": row or "", "text": reason.text}
    if reason.reason is Reason.UNREADABLE and reason.field in {"from", "to"}:
        message = " ".join((message, _("Write a day as 1/10/2570.")))
    is_about_cell = reason.field in FIELDS and reason.reason is not Reason.LEFT_OUT
    return _("%(field)s: %(reason)s", field=FIELDS[reason.field], reason=message) if is_about_cell else message


def why_words(number: int, proposal: Proposal) -> str:
    """Explain why a line is not imported, or return its unanswered question."""
    return rejection_words(rejection_of(number, proposal), proposal)


def rejection_words(rejection: Rejection, source: Proposal | Report) -> str:
    """Return the open question of a rejected line, or else its reason."""
    question = rejection.question
    return question_words(question, source) if question else _reason_words(rejection.why, rejection.other_row)


def question_words(asked: Question, proposal: Proposal | Report) -> str:
    """Return the text of a question."""
    subject = position_words(asked.words, proposal) if asked.asked in {Asked.HOLDER, *_VACANCIES} else asked.words
    if asked.last_day is not None:
        template = _("The last day of %(words)s was %(date)s, but the list still names them. Have they returned?")
        return str(template) % {"words": subject, "date": long_date(asked.last_day)}
    field_name = asked.key.partition(":")[2].partition(":")[0]
    return str(QUESTIONS[asked.asked]) % {"words": subject, "field": FIELDS.get(field_name, FIELDS["position"])}


def position_words(position: str, proposal: Proposal | Report) -> str:
    """Return the title of a position, even if the import has yet to create its office."""
    role, office = split_group(position)
    role_name = present_names().roles[role]
    return (role_name.title_th or role_name.name_th).replace("{unit}", proposal.names.get(office, office))


def _as_day(text: str) -> str:
    """Format an ISO date for display, or return "" if the text is not a date."""
    try:
        return long_date(dt.date.fromisoformat(text))
    except ValueError:
        return ""


def option_words(option: str, proposal: Proposal, asked: Asked) -> str:
    """Return the label of a possible answer to a question."""
    option_kind, _colon, argument = option.partition(":")
    if option in _ANSWERS:
        return str(_NO if (asked, option) == (Asked.RETURN, LEAVE) else _ANSWERS[option])
    if option_kind == "new":
        return str(_("A new office: %(kind)s", kind=KINDS[UnitKind(argument)]))
    if option_kind in _QUOTING:
        position_title = position_words(argument.removeprefix(PLACE), proposal) if argument.startswith(PLACE) else ""
        return str(_QUOTING[option_kind]) % {"text": position_title or _as_day(argument) or argument or "–"}
    if option_kind == "role":
        return present_names().roles[argument].name_th
    if option_kind == "person":
        current_position = position_words(proposal.posts[argument], proposal) if argument in proposal.posts else ""
        name = proposal.known[argument]
        return " · ".join(
            filter(None, (name if asked in _VACANCIES else _("Yes, it is %(name)s", name=name), current_position))
        )
    line = proposal.lines[int(argument)]
    return " · ".join(filter(None, (written_name(line), line.position if asked in _VACANCIES else "")))


def staffing_words(report: Report) -> list[str]:
    """List the people who are appointed through an answer instead of a line, and the positions that stay vacant."""
    return [
        *(f"{position_words(position, report)}: {name}" for position, name in report.appointed),
        *(
            _(
                "%(position)s: nobody holds this role. The governor or an administrator can appoint somebody.",
                position=position_words(position, report),
            )
            for position in report.vacant
        ),
    ]
