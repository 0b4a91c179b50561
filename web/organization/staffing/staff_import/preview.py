"""Builds the preview of a staff list: the questions, the staff missing from it, and one page of its lines."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext
from werkzeug.datastructures import MultiDict

from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.text.formatting import long_date, period, short_date
from saanphaen.web.organization.staffing.staff_import.labels import (
    CHANGE_LABELS,
    START_CONFLICTS,
    describe_option,
    describe_question,
    describe_reason,
    describe_rejected_line,
    proposed_position_title,
)
from saanphaen.web.organization.staffing.staff_import.pairs import (
    HandPairing,
    offices_to_pair,
    people_to_pair,
    side_by_side,
)
from saanphaen.workflows.imports.pairing import with_pair
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.staff_import.departure_remarks import remark_of
from saanphaen.workflows.organization.staff_import.people_matching import differing_fields, written_name
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices, StaffImportProposal
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind, ProposedTerm
from saanphaen.workflows.organization.staff_import.questions import (
    DIFFERENCES,
    QuestionKind,
    StaffImportQuestion,
    grant_role_answer,
)
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm

LINES_PER_PAGE: Final = 100
_MAX_OPEN_QUESTIONS: Final = 100
_MAX_ANSWERED_QUESTIONS: Final = 300  # The country has thousands of offices. The user's own answers come first.
_MAX_ROWS_NAMED: Final = 6


@dataclass(frozen=True, slots=True)
class QuestionView:
    """A question prepared for display."""

    key: str
    words: str
    # Names the rows or people that the question concerns.
    scope_text: str
    held_by: str
    options: Sequence[tuple[str, str]]
    answer: str
    answer_label: str
    is_office: bool
    is_difference: bool
    pair_values: Sequence[tuple[str, str, str]]
    """The two versions of a person or office, or nothing if the question is not about a pair."""


@dataclass(frozen=True, slots=True)
class StaffRow:
    """A line of the list, with its content and the result of importing it."""

    number: int
    file_row: int  # the row in the file
    name: str
    content_text: str
    result_text: str
    notes: Sequence[str]
    state: LineState
    may_choose: bool
    may_grant: bool
    """The person gets the planning role only if the importer ticks the line."""
    chosen: bool


@dataclass(frozen=True, slots=True)
class MissingHolder:
    """A person who holds a position that the list covers, but is not listed in that position."""

    id: int
    name: str
    position: str
    moved_to: str
    """The position in which the list now shows the person."""
    effect_text: str
    """A description of what ends, and when, if the user ticks this person."""
    chosen: bool


@dataclass(frozen=True, slots=True)
class StaffImportReview:
    """The data that the preview page displays."""

    proposal: StaffImportProposal
    open_questions: Sequence[QuestionView]
    """The unanswered questions."""
    spelling_questions: Sequence[QuestionView]
    """The differences between the register and the list, each with the value that will be used."""
    answered: Sequence[QuestionView]
    """The questions that were answered or have a default answer, such as creating an office."""
    missing_holders: Sequence[MissingHolder]
    successions: Sequence[str]
    """Descriptions of the appointments that end because the list names a successor."""
    people_to_pair: HandPairing
    offices_to_pair: HandPairing
    rows: Sequence[StaffRow]
    show: LineState | None
    page: Page
    spelling_page: Page
    missing_page: Page
    succession_page: Page


def build_review(proposal: StaffImportProposal, choice: StaffImportChoices, *, show: str) -> StaffImportReview:
    """Build the data for the preview page.

    Args:
        proposal: The changes that the import would make.
        choice: The user's answers and excluded lines.
        show: The state by which to filter the lines. Any other value shows all lines.
    """
    state = LineState(show) if show in [*LineState] else None
    numbers = [number for number, line_state in proposal.states.items() if state in {None, line_state}]
    page = offset_page("page", len(numbers), size=LINES_PER_PAGE)
    terms = {number: term for term in proposal.terms for number in term.lines}
    new_positions = {term.who.person.id: term.position for term in proposal.terms if term.who.person and term.lines}
    secretary = [proposal.secretary] if proposal.secretary and len(proposal.secretary.options) > 1 else []
    questions = [*secretary, *proposal.questions]
    answered = [question for question in questions if question.answer and question.asked not in DIFFERENCES]
    if len(answered) > _MAX_ANSWERED_QUESTIONS:
        answered.sort(key=lambda question: question.key not in choice.answers)
    spellings = [question for question in proposal.questions if question.answer and question.asked in DIFFERENCES]
    spelling_page = offset_page("spelling_page", len(spellings), size=LINES_PER_PAGE)
    missing_page = offset_page("missing_page", len(proposal.gone), size=LINES_PER_PAGE)
    succession_page = offset_page("succession_page", len(proposal.followed), size=LINES_PER_PAGE)
    unanswered = [question for question in questions if not question.answer]
    return StaffImportReview(
        proposal=proposal,
        open_questions=[_question_view(question, proposal) for question in unanswered[:_MAX_OPEN_QUESTIONS]],
        spelling_questions=[_question_view(question, proposal) for question in spelling_page.slice(spellings)],
        answered=[_question_view(question, proposal) for question in answered[:_MAX_ANSWERED_QUESTIONS]],
        missing_holders=[
            MissingHolder(
                id=term.id,
                name=proposal.known[term.person],
                position=proposed_position_title(term.position, proposal),
                moved_to=proposed_position_title(new_positions[term.person], proposal)
                if term.person in new_positions
                else "",
                effect_text=_describe_departure(term, proposal),
                chosen=term.id in proposal.ending,
            )
            for term in missing_page.slice(proposal.gone)
        ],
        successions=[_describe_succession(term, proposal) for term in succession_page.slice(proposal.followed)],
        people_to_pair=people_to_pair(proposal),
        offices_to_pair=offices_to_pair(proposal),
        rows=[_row(number, proposal, terms.get(number), choice) for number in page.slice(numbers)],
        show=state,
        page=page,
        spelling_page=spelling_page,
        missing_page=missing_page,
        succession_page=succession_page,
    )


def describe_departure_remark(line: StaffLine) -> str:
    """Return a warning if the line's remark suggests that the person is leaving or away."""
    remark = remark_of(line)
    return (
        str(_("Please check the remark: “%(text)s”. It does not end any position automatically.", text=remark))
        if remark
        else ""
    )


def choice_in_form(form: MultiDict[str, str], before: StaffImportChoices) -> StaffImportChoices:
    """Return the earlier answers and exclusions, updated from the form for the lines that it showed.

    For each question, the form sends `answer:<key>`, the displayed answer as `was:<key>`, and any typed office as
    `same:<key>`. `shown` lists the displayed lines and `take` the ticked ones. Likewise, `there` lists the displayed
    missing holders and `end` the ticked ones. A pair that is made by hand comes as a question's key and its answer.
    """
    answers = dict(before.answers)
    for name in form:
        input_kind, _colon, key = name.partition(":")
        if other_office := form.get(f"same:{key}", "").strip():
            answers[key] = f"same:{other_office}"
        elif input_kind == "answer" and form[name] != form.get(f"was:{key}"):
            answers[key] = form[name]
    answers = with_pair(answers, form.get("new-person", ""), form.get("gone-person", ""))
    answers = with_pair(answers, form.get("new-office", ""), form.get("gone-office", ""))
    for number in _numbers(form, "grant"):
        answers |= grant_role_answer(number)
    left_out = set(before.left_out) - set(_numbers(form, "shown")) | (
        set(_numbers(form, "shown")) - set(_numbers(form, "take"))
    )
    ending = set(before.ending) - set(_numbers(form, "there")) | set(_numbers(form, "end"))
    return StaffImportChoices({key: answer for key, answer in answers.items() if answer}, left_out, ending)


def _numbers(form: MultiDict[str, str], name: str) -> Iterator[int]:
    return (int(text) for text in form.getlist(name) if text.isascii() and text.isdecimal() and len(text) < 19)  # noqa: PLR2004


def _question_view(question: StaffImportQuestion, proposal: StaffImportProposal) -> QuestionView:
    return QuestionView(
        key=question.key,
        words=describe_question(question, proposal),
        scope_text=describe_question_scope(question, proposal),
        held_by=", ".join(
            proposal.known[person] for person in question.held_by if question.asked is QuestionKind.HOLDER
        ),
        options=[(option, describe_option(option, proposal, question.asked)) for option in question.options],
        answer=question.answer,
        answer_label=describe_option(question.answer, proposal, question.asked) if question.answer else "",
        is_office=question.asked is QuestionKind.OFFICE,
        is_difference=question.asked in DIFFERENCES,
        pair_values=side_by_side(question, proposal),
    )


def describe_question_scope(question: StaffImportQuestion, proposal: StaffImportProposal) -> str:
    """Return the rows or the missing people that a question is about, and what a listed value conflicts with."""
    scope = _describe_rows_or_people(question, proposal)
    if question.asked is QuestionKind.MOVE:
        return f"{scope} · {proposed_position_title(proposal.positions[question.lines[0]], proposal)}"
    if question.conflict is None:
        return scope
    names = ", ".join(dict.fromkeys(proposal.known[person] for person in question.held_by)) or _("another row")
    date = long_date(question.conflict_day) if question.conflict_day else ""
    return f"{scope} · {str(START_CONFLICTS[question.conflict]) % {'names': names, 'date': date}}"


def _describe_rows_or_people(question: StaffImportQuestion, proposal: StaffImportProposal) -> str:
    if question.asked is QuestionKind.WHOLE:
        missing = [proposal.known[person] for person in question.held_by]
        listing = ", ".join(missing[:_MAX_ROWS_NAMED]) + (" …" if len(missing) > _MAX_ROWS_NAMED else "")
        return str(
            ngettext(
                "%(num)d person is not in it: %(names)s",
                "%(num)d people are not in it: %(names)s",
                len(missing),
                names=listing,
            )
        )
    if not question.lines:
        return ""
    rows = [str(proposal.lines[number].at.row) for number in question.lines]
    unlisted_count = len(rows) - _MAX_ROWS_NAMED
    listing = ", ".join(rows[:_MAX_ROWS_NAMED])
    if unlisted_count > 0:
        return str(
            ngettext("rows %(rows)s and %(num)d more", "rows %(rows)s and %(num)d more", unlisted_count, rows=listing)
        )
    return str(ngettext("row %(rows)s", "rows %(rows)s", len(rows), rows=listing))


def _describe_departure(term: KnownTerm, proposal: StaffImportProposal) -> str:
    """Describe what ends if a missing holder is ticked. An already registered last day applies without a tick."""
    if term.end is None:
        return _describe_tick_effect(term, proposal)
    last_day = short_date(term.end - dt.timedelta(seconds=1))
    unticked_effect = _("Without a tick the last day stays %(date)s.", date=last_day)
    return f"{unticked_effect} · {_describe_tick_effect(term, proposal)}"


def _describe_tick_effect(term: KnownTerm, proposal: StaffImportProposal) -> str:
    if term.person not in proposal.may_leave:
        if term.person in proposal.start_times_by_person:
            last_day = short_date(max(proposal.start_times_by_person[term.person], term.start) - dt.timedelta(days=1))
            return str(_("Only this position ends, last day: %(date)s. The account stays.", date=last_day))
        return str(_("Only this position ends, immediately. The account stays."))
    if sum(other.person == term.person for other in proposal.gone) > 1:
        return str(
            _("When all positions of this person are ticked: leaves the service immediately, the account is closed.")
        )
    return str(_("Leaves the service immediately: the account is closed."))


def _describe_succession(term: KnownTerm, proposal: StaffImportProposal) -> str:
    """Describe when the appointment of a person with a successor ends."""
    end = proposal.ended[term.id]
    placeholders = {
        "name": proposal.known.get(term.person, "–"),
        "position": proposed_position_title(term.position, proposal),
    }
    if end <= term.start:
        return str(
            _(
                "%(name)s · %(position)s: was to start on %(date)s, is cancelled",
                date=short_date(term.start),
                **placeholders,
            )
        )
    last_day = short_date(end - dt.timedelta(microseconds=1))
    return str(_("%(name)s · %(position)s: last day %(date)s", date=last_day, **placeholders))


def _row(number: int, proposal: StaffImportProposal, term: ProposedTerm | None, choice: StaffImportChoices) -> StaffRow:
    line = proposal.lines[number]
    note = proposal.notes.get(number)
    messages = [describe_reason(note, proposal) if note else "", describe_departure_remark(line)]
    if office := proposal.renamed_office_by_line.get(number):
        messages.insert(0, _("Office: %(new)s, previously %(old)s", new=office.name, old=proposal.names[office.code]))
    return StaffRow(
        number=number,
        file_row=line.at.row,
        name=written_name(line),
        content_text=" · ".join(filter(None, (line.position, line.unit, line.email))),
        result_text=_describe_line_result(number, proposal, term),
        notes=[*(_changes(term, proposal) if term else ()), *filter(None, messages)],
        state=proposal.states[number],
        may_choose=term is not None or number in choice.left_out,
        may_grant=number in proposal.skipped,
        chosen=term is not None,
    )


def _describe_line_result(number: int, proposal: StaffImportProposal, term: ProposedTerm | None) -> str:
    if proposal.states[number] is LineState.SKIPPED:
        office = proposed_position_title(proposal.skipped[number], proposal)
        return str(_("Not imported. Tick the row if this person does planning work for %(office)s.", office=office))
    return proposed_position_title(term.position, proposal) if term else describe_rejected_line(number, proposal)


def _changes(term: ProposedTerm, proposal: StaffImportProposal) -> Iterator[str]:
    """Yield the differences between the list and the register for one appointment."""
    listed_person = term.who
    for field_name in differing_fields(listed_person):
        assert listed_person.person is not None
        if field_name == "name":
            yield _("Name: %(new)s, previously %(old)s", new=listed_person.name, old=listed_person.person.name)
        else:
            yield _(
                "Email: %(new)s, previously %(old)s", new=listed_person.email, old=listed_person.person.email or "–"
            )
    if term.start and AppointmentChangeKind.NEW in term.changes:
        yield period(term.start, term.end)
    if term.gives_up:
        yield _("Replaces: %(position)s", position=proposed_position_title(term.gives_up.position, proposal))
    values = {"until": short_date(term.end - dt.timedelta(days=1)) if term.end else "", "title": term.title}
    if moved := term.start_correction:
        values |= {"start": short_date(moved.start), "old_start": short_date(moved.appointment.start)}
    for change in term.changes:
        if change is not AppointmentChangeKind.NEW:
            yield str(CHANGE_LABELS[change]) % values
