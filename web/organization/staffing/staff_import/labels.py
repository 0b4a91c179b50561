"""The labels, questions and rejection reasons of a staff list import.

A question's `asked` is its topic, and `words` is the name or position that it is about. An answer is a code, which may
have an argument after a colon, as in `role:governor`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.escalation import current_role_names
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.imports.spreadsheets import FIELDS
from saanphaen.workflows.organization.roles import UnitKind, split_group
from saanphaen.workflows.organization.staff_import.missing_staff import COMPLETE_LIST, PARTIAL_LIST
from saanphaen.workflows.organization.staff_import.moves import BOTH, INSTEAD
from saanphaen.workflows.organization.staff_import.office_matching import SEPARATE_OFFICE
from saanphaen.workflows.organization.staff_import.people_matching import DIFFERENT_PERSON, written_name
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportProposal
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind
from saanphaen.workflows.organization.staff_import.questions import (
    LEAVE_VACANT,
    SKIP_LINES,
    QuestionKind,
    StaffImportQuestion,
    StartConflict,
)
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.report import Rejection, StaffImportReport, other_row, rejection_of
from saanphaen.workflows.organization.staff_import.returning_staff import HAS_RETURNED
from saanphaen.workflows.organization.staff_import.spellings import KEEP, POSITION_PREFIX, TAKE
from saanphaen.workflows.organization.staff_import.term_dates import IN_TURN, NO_END, UNTIL

REASON_MESSAGES: Final[Mapping[StaffImportReason, LazyString | str]] = {
    StaffImportReason.ACTING: _l(
        "Somebody acts in this position. Enter the order with its number and date at the position."
    ),
    StaffImportReason.ALONE: _l("One person at a time holds this position, and row %(line)s was chosen."),
    StaffImportReason.CLOSED: _l("This office is closed."),
    StaffImportReason.ELSEWHERE: _l("This office is in another province. Import it there."),
    StaffImportReason.HELD: _l("Somebody else held this position at that time."),
    StaffImportReason.LEFT_OUT: _l("It was left out."),
    StaffImportReason.NATIONAL: _l(
        "This is a national or regional body. An administrator imports its staff with the list of the whole country."
    ),
    StaffImportReason.NO_NAME: _l("The row names nobody."),
    StaffImportReason.NO_OFFICE: _l("The row names no office."),
    StaffImportReason.NOT_YOURS: _l("You do not have permission to fill this position. Ask an administrator."),
    StaffImportReason.OPEN: _l("A question about it was not answered."),
    StaffImportReason.OUTSIDE_CLUSTER: _l(
        "This person does not work at the cluster's office. Import them with the list of their own unit."
    ),
    StaffImportReason.OVER: _l("This term has ended. Add its start date if you want to record it."),
    StaffImportReason.PERIOD: _l("The last day is before the first."),
    StaffImportReason.KNOWN_EMAIL: _l(
        "%(text)s has the same address: what is sent there reaches both, and at most one of them signs in with it."
    ),
    StaffImportReason.SHARED_EMAIL: _l("Row %(line)s has the same address: what is sent there reaches both."),
    StaffImportReason.UNREADABLE: _l("“%(text)s” cannot be read."),
    StaffImportReason.WORDED: "%(text)s",
}
LINE_STATE_LABELS: Final[Mapping[LineState, LazyString]] = {
    LineState.NEW: _l("new"),
    LineState.CHANGED: _l("existing, with changes"),
    LineState.KNOWN: _l("already registered"),
    LineState.SKIPPED: _l("no planning duties"),
    LineState.BACK: _l("not imported"),
}
KINDS: Final[Mapping[UnitKind, LazyString]] = {
    UnitKind.AGENCY: _l("a government office"),
    UnitKind.DISTRICT: _l("a district"),
    UnitKind.LOCAL: _l("a local government"),
    UnitKind.CIVIL: _l("a civil society organisation"),
    UnitKind.BUSINESS: _l("a private-sector organisation"),
}
"""The kinds of offices that an import can create."""
CHANGE_LABELS: Final[Mapping[AppointmentChangeKind, LazyString]] = {
    AppointmentChangeKind.STARTS: _l("First day: %(start)s, previously %(old_start)s"),
    AppointmentChangeKind.ENDS: _l("Up to and including %(until)s"),
    AppointmentChangeKind.GOES_ON: _l("Continues"),
    AppointmentChangeKind.TITLE: _l("Position in the list: %(title)s"),
}
QUESTIONS: Final[Mapping[QuestionKind, LazyString]] = {
    QuestionKind.UNIT: _l("To which province, cluster or national body does “%(words)s” belong?"),
    QuestionKind.OFFICE: _l("Which office is “%(words)s”?"),
    QuestionKind.ROLE: _l("What part does “%(words)s” have in planning?"),
    QuestionKind.PERSON: _l("Is %(words)s already in the register?"),
    QuestionKind.MOVE: _l("The list gives %(words)s another position. Does it replace the one in the register?"),
    QuestionKind.START: _l("First day of %(words)s: which is right?"),
    QuestionKind.HOLDER: _l("Who is %(words)s? One person at a time holds this position."),
    QuestionKind.PLANNER: _l("Who does the planning work of %(words)s? Nobody would receive its tasks."),
    QuestionKind.SECRETARY: _l(
        "Who is %(words)s? This person records the committee's resolutions and must not write the plan."
    ),
    QuestionKind.RETURN: _l(
        "The term of %(words)s in this position was ended, but the list names them. Have they returned?"
    ),
    QuestionKind.WHOLE: _l("Does the list name everybody in these positions?"),
    QuestionKind.REMARK: _l("The list remarks on %(words)s. Is that the last day?"),
    QuestionKind.SPELLING: _l("%(field)s of %(words)s: which is right?"),
}
START_CONFLICTS: Final[Mapping[StartConflict, LazyString]] = {
    StartConflict.CORRECTED: _l("Somebody has corrected the first day in the register."),
    StartConflict.WORKED: _l(
        "This person already worked in the position on %(date)s, before the day in the list. That work stays valid."
    ),
    StartConflict.HANDOVER: _l("With the day in the list, the term of %(names)s ends on the day before it."),
    StartConflict.TAKEN: _l(
        "The day in the list overlaps the whole term of %(names)s. To use it, first correct that term on the"
        " person's page."
    ),
    StartConflict.EARLIER_POSITION: _l("The register has this person in another position before this one."),
}
_ANSWERS: Final[Mapping[str, LazyString]] = {
    BOTH: _l("No, the person holds both"),
    SKIP_LINES: _l("Leave it out for now"),
    LEAVE_VACANT: _l("Nobody for now"),
    SEPARATE_OFFICE: _l("None: works in the provincial office"),
    DIFFERENT_PERSON: _l("No, somebody else"),
    COMPLETE_LIST: _l("Yes, everybody: show who is not in it"),
    PARTIAL_LIST: _l("No, only some of them"),
    IN_TURN: _l("Each until the next one starts"),
    HAS_RETURNED: _l("Yes, from today"),
    NO_END: _l("No: leave the end open"),
}

_VACANCIES: Final = (QuestionKind.PLANNER, QuestionKind.SECRETARY)
_NOT_RETURNED: Final = _l("No: leave the row out")
_ANSWER_TEMPLATES: Final[Mapping[str, LazyString]] = {
    "same": _l("The same as %(text)s, whose name stays"),
    "rename": _l("The same office: correct its name to that in the list"),
    INSTEAD: _l("Yes, it replaces %(text)s"),
    UNTIL: _l("Yes, the last day is %(text)s"),
    KEEP: _l("%(text)s: as in the register"),
    TAKE: _l("%(text)s: as in the list"),
}


def describe_reason(reason: LineIssue, proposal: StaffImportProposal) -> str:
    """Describe a reason, prefixed with the name of the column that it concerns."""
    return _format_reason(reason, other_row(reason, proposal))


def _format_reason(reason: LineIssue, row: int | None) -> str:
    message = str(REASON_MESSAGES[reason.reason]) % {"line": row or "", "text": reason.text}
    if reason.reason is StaffImportReason.UNREADABLE and reason.field in {"from", "to"}:
        message = " ".join((message, _("Write a day as 1/10/2027.")))
    is_about_cell = reason.field in FIELDS and reason.reason is not StaffImportReason.LEFT_OUT
    return _("%(field)s: %(reason)s", field=FIELDS[reason.field], reason=message) if is_about_cell else message


def describe_rejected_line(number: int, proposal: StaffImportProposal) -> str:
    """Explain why a line is not imported, or return its unanswered question."""
    return describe_rejection(rejection_of(number, proposal), proposal)


def describe_rejection(rejection: Rejection, source: StaffImportProposal | StaffImportReport) -> str:
    """Return the open question of a rejected line, or else its reason."""
    question = rejection.question
    return describe_question(question, source) if question else _format_reason(rejection.why, rejection.other_row)


def describe_question(question: StaffImportQuestion, proposal: StaffImportProposal | StaffImportReport) -> str:
    """Return the text of a question."""
    subject = (
        proposed_position_title(question.words, proposal)
        if question.asked in {QuestionKind.HOLDER, *_VACANCIES}
        else question.words
    )
    if question.last_day is not None:
        template = _("The last day of %(words)s was %(date)s, but the list still names them. Have they returned?")
        return str(template) % {"words": subject, "date": long_date(question.last_day)}
    if question.unchecked_emails:
        warning: str = _(
            "Is %(words)s already in the register? A head of office invited the account at %(address)s. Answer yes"
            " only if you know that it is this person's.",
            words=subject,
            address=", ".join(question.unchecked_emails),
        )
        return warning
    # The key of a spelling question is `spelling:<field>:<line>`.
    field_name = question.key.partition(":")[2].partition(":")[0]
    field_name = "name" if field_name == "office" else field_name
    return str(QUESTIONS[question.asked]) % {"words": subject, "field": FIELDS.get(field_name, FIELDS["position"])}


def proposed_position_title(position: str, proposal: StaffImportProposal | StaffImportReport) -> str:
    """Return the title of a position, even if the import has yet to create its office."""
    role, office = split_group(position)
    role_name = current_role_names().roles[role]
    return (role_name.title_th or role_name.name_th).replace("{unit}", proposal.names.get(office, office))


def _as_day(text: str) -> str:
    """Format an ISO date for display, or return "" if the text is not a date."""
    try:
        return long_date(dt.date.fromisoformat(text))
    except ValueError:
        return ""


def describe_option(option: str, proposal: StaffImportProposal, question_kind: QuestionKind) -> str:
    """Return the label of a possible answer to a question."""
    option_kind, _colon, argument = option.partition(":")
    if option in _ANSWERS:
        return str(_NOT_RETURNED if (question_kind, option) == (QuestionKind.RETURN, SKIP_LINES) else _ANSWERS[option])
    if option_kind == "new":
        return str(_("A new office: %(kind)s", kind=KINDS[UnitKind(argument)]))
    if option_kind in _ANSWER_TEMPLATES:
        position_title = (
            proposed_position_title(argument.removeprefix(POSITION_PREFIX), proposal)
            if argument.startswith(POSITION_PREFIX) or option_kind == INSTEAD
            else ""
        )
        return str(_ANSWER_TEMPLATES[option_kind]) % {"text": position_title or _as_day(argument) or argument or "–"}
    if option_kind in {"role", "at", "in"}:
        return _describe_place(option_kind, argument, proposal)
    if option_kind == "person":
        current_position = (
            proposed_position_title(proposal.posts[argument], proposal) if argument in proposal.posts else ""
        )
        name = proposal.known[argument]
        return " · ".join(
            filter(
                None, (name if question_kind in _VACANCIES else _("Yes, it is %(name)s", name=name), current_position)
            )
        )
    line = proposal.lines[int(argument)]
    return " · ".join(filter(None, (written_name(line), line.position if question_kind in _VACANCIES else "")))


def _describe_place(option_kind: str, code: str, proposal: StaffImportProposal) -> str:
    """Return the name of the role, position or area that an answer chooses."""
    if option_kind == "role":
        return current_role_names().roles[code].name_th
    return proposed_position_title(code, proposal) if option_kind == "at" else proposal.names.get(code, code)


def describe_staffing(report: StaffImportReport) -> list[str]:
    """List the people who are appointed through an answer instead of a line, and the positions that stay vacant."""
    return [
        *report.remarks,
        *(f"{proposed_position_title(position, report)}: {name}" for position, name in report.appointed),
        *(
            _(
                "%(position)s: nobody holds this role. The governor or an administrator can appoint somebody.",
                position=proposed_position_title(position, report),
            )
            for position in report.vacant
        ),
    ]
