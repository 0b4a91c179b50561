"""A list of staff as its page shows it: questions first, then who is gone, then the lines, a page at a time."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext
from werkzeug.datastructures import MultiDict

from web.core.pagination import Page, offset_page
from web.core.text.formatting import period, short_date
from web.organization.staffing.staff_import.labels import (
    CHANGES,
    option_words,
    position_words,
    question_words,
    reason_words,
    why_words,
)
from workflows.organization.staff_import.departure_remarks import remark_of
from workflows.organization.staff_import.people_matching import differs, written_name
from workflows.organization.staff_import.preview import Choice, Proposal, State
from workflows.organization.staff_import.proposed_term import Change, Term
from workflows.organization.staff_import.questions import Asked, Question, grant
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.register_snapshot import KnownTerm

PAGE: Final = 100
_MOST_ASKED: Final = 100
_MOST_ROWS_NAMED: Final = 6


@dataclass(frozen=True, slots=True)
class Asking:
    """A question with its answers in words."""

    key: str
    words: str
    where: str
    held_by: str
    options: Sequence[tuple[str, str]]
    answer: str
    answer_words: str
    is_office: bool


@dataclass(frozen=True, slots=True)
class Row:
    """A line of the list: what it says, and what becomes of it."""

    number: int
    where: int  # the row in the file
    name: str
    said: str
    becomes: str
    notes: Sequence[str]
    state: State
    may_choose: bool
    may_grant: bool
    """The person gets the planning role only if the importer ticks the line."""
    chosen: bool


@dataclass(frozen=True, slots=True)
class Leaving:
    """Somebody who holds a position of the list and is not in it."""

    id: int
    name: str
    position: str
    moved_to: str
    """Where the list has them now."""
    follows: str
    """What ends when somebody ticks it, and when."""
    chosen: bool


@dataclass(frozen=True, slots=True)
class Review:
    """What a page shows of a list."""

    proposal: Proposal
    asked: Sequence[Asking]
    """What waits for an answer."""
    spelt: Sequence[Asking]
    """What the register and the list write otherwise, with the one that counts."""
    answered: Sequence[Asking]
    """What was answered, or is taken unless somebody says otherwise: offices that are made."""
    gone: Sequence[Leaving]
    followed: Sequence[str]
    """Who ends because somebody else follows, in words."""
    rows: Sequence[Row]
    show: State | None
    page: Page


def review(proposal: Proposal, choice: Choice, *, show: str) -> Review:
    """Return what the page shows.

    Args:
        proposal: What taking the list would do.
        choice: What was answered and left out.
        show: The state of the lines that are shown; all of them where it is none.
    """
    state = State(show) if show in [*State] else None
    numbers = [number for number, one in proposal.states.items() if state in {None, one}]
    page = offset_page("page", len(numbers), size=PAGE)
    terms = {number: term for term in proposal.terms for number in term.lines}
    places = {term.who.person.id: term.position for term in proposal.terms if term.who.person and term.lines}
    secretary = [proposal.secretary] if proposal.secretary and len(proposal.secretary.options) > 1 else []
    questions = [*secretary, *proposal.questions]
    return Review(
        proposal=proposal,
        asked=[_asking(one, proposal) for one in questions if not one.answer][:_MOST_ASKED],
        spelt=[_asking(one, proposal) for one in proposal.questions if one.asked is Asked.SPELLING],
        answered=[_asking(one, proposal) for one in questions if one.answer and one.asked is not Asked.SPELLING],
        gone=[
            Leaving(
                id=one.id,
                name=proposal.known[one.person],
                position=position_words(one.position, proposal),
                moved_to=position_words(places[one.person], proposal) if one.person in places else "",
                follows=_follows(one, proposal),
                chosen=one.id in proposal.ending,
            )
            for one in proposal.gone
        ],
        followed=[_followed(one, proposal) for one in proposal.followed],
        rows=[_row(number, proposal, terms.get(number), choice) for number in page.slice(numbers)],
        show=state,
        page=page,
    )


def remark_words(line: StaffLine) -> str:
    """Return what a remark says of somebody who goes or is away, as something to look at."""
    remark = remark_of(line)
    return (
        str(_("Please check the remark: “%(text)s”. It does not end any position automatically.", text=remark))
        if remark
        else ""
    )


def choice_in_form(form: MultiDict[str, str], before: Choice) -> Choice:
    """Return what was answered and left out before, with what the form says of the lines that it showed."""
    answers = dict(before.answers)
    for name in form:
        way, _colon, key = name.partition(":")
        other = form.get(f"same:{key}", "").strip()
        if way == "answer" and (other or form[name] != form.get(f"was:{key}")):
            answers[key] = f"same:{other}" if other else form[name]
    for number in _numbers(form, "grant"):
        answers |= grant(number)
    left_out = set(before.left_out) - set(_numbers(form, "shown")) | (
        set(_numbers(form, "shown")) - set(_numbers(form, "take"))
    )
    ending = set(before.ending) - set(_numbers(form, "there")) | set(_numbers(form, "end"))
    return Choice({key: answer for key, answer in answers.items() if answer}, left_out, ending)


def _numbers(form: MultiDict[str, str], name: str) -> Iterator[int]:
    return (int(said) for said in form.getlist(name) if said.isascii() and said.isdecimal() and len(said) < 19)  # noqa: PLR2004


def _asking(asked: Question, proposal: Proposal) -> Asking:
    return Asking(
        key=asked.key,
        words=question_words(asked, proposal),
        where=_where(asked, proposal),
        held_by=", ".join(proposal.known[person] for person in asked.held_by if asked.asked is Asked.HOLDER),
        options=[(option, option_words(option, proposal, asked.asked)) for option in asked.options],
        answer=asked.answer,
        answer_words=option_words(asked.answer, proposal, asked.asked) if asked.answer else "",
        is_office=asked.asked is Asked.OFFICE,
    )


def _where(asked: Question, proposal: Proposal) -> str:
    if asked.asked is Asked.WHOLE:
        missing = [proposal.known[person] for person in asked.held_by]
        named = ", ".join(missing[:_MOST_ROWS_NAMED]) + (" …" if len(missing) > _MOST_ROWS_NAMED else "")
        return str(
            ngettext(
                "%(num)d person is not in it: %(names)s", "%(num)d people are not in it: %(names)s", len(missing),
                names=named,
            )
        )  # fmt: skip
    if not asked.lines:
        return ""
    rows = [str(proposal.lines[number].at.row) for number in asked.lines]
    more = len(rows) - _MOST_ROWS_NAMED
    named = ", ".join(rows[:_MOST_ROWS_NAMED])
    if more > 0:
        return str(ngettext("rows %(rows)s and %(num)d more", "rows %(rows)s and %(num)d more", more, rows=named))
    return str(ngettext("row %(rows)s", "rows %(rows)s", len(rows), rows=named))


def _follows(one: KnownTerm, proposal: Proposal) -> str:
    """Say what ends when somebody who is gone is ticked; where the register knows the last day, that needs no tick."""
    if one.end is None:
        return _ends_by_tick(one, proposal)
    last = short_date(one.end - dt.timedelta(seconds=1))
    stays = _("Without a tick the last day stays %(date)s.", date=last)
    return f"{stays} · {_ends_by_tick(one, proposal)}"


def _ends_by_tick(one: KnownTerm, proposal: Proposal) -> str:
    if one.person not in proposal.may_leave:
        if one.person in proposal.arrivals:
            last = short_date(max(proposal.arrivals[one.person], one.start) - dt.timedelta(days=1))
            return str(_("Only this position ends, last day: %(date)s. The account stays.", date=last))
        return str(_("Only this position ends, immediately. The account stays."))
    if sum(other.person == one.person for other in proposal.gone) > 1:
        return str(
            _("When all positions of this person are ticked: leaves the service immediately, the account is closed.")
        )
    return str(_("Leaves the service immediately: the account is closed."))


def _followed(one: KnownTerm, proposal: Proposal) -> str:
    """Say until when somebody holds a position whom another one follows."""
    end = proposal.ended[one.id]
    facts = {"name": proposal.known.get(one.person, "–"), "position": position_words(one.position, proposal)}
    if end <= one.start:
        return str(
            _("%(name)s · %(position)s: was to start on %(date)s, is cancelled", date=short_date(one.start), **facts)
        )
    last = short_date(end - dt.timedelta(microseconds=1))
    return str(_("%(name)s · %(position)s: last day %(date)s", date=last, **facts))


def _row(number: int, proposal: Proposal, term: Term | None, choice: Choice) -> Row:
    line = proposal.lines[number]
    note = proposal.notes.get(number)
    told = [reason_words(note, proposal) if note else "", remark_words(line)]
    return Row(
        number=number,
        where=line.at.row,
        name=written_name(line),
        said=" · ".join(filter(None, (line.position, line.unit, line.email))),
        becomes=_becomes(number, proposal, term),
        notes=[*(_changes(term) if term else ()), *filter(None, told)],
        state=proposal.states[number],
        may_choose=term is not None or number in choice.left_out,
        may_grant=number in proposal.skipped,
        chosen=term is not None,
    )


def _becomes(number: int, proposal: Proposal, term: Term | None) -> str:
    if proposal.states[number] is State.SKIPPED:
        office = position_words(proposal.skipped[number], proposal)
        return str(_("Not imported. Tick the row if this person does planning work for %(office)s.", office=office))
    return position_words(term.position, proposal) if term else why_words(number, proposal)


def _changes(term: Term) -> Iterator[str]:
    """Yield what the list says otherwise about somebody who is known."""
    who = term.who
    for what in differs(who):
        assert who.person is not None
        if what == "name":
            yield _("Name: %(new)s, previously %(old)s", new=who.name, old=who.person.name)
        else:
            yield _("Email: %(new)s, previously %(old)s", new=who.email, old=who.person.email or "–")
    if term.start and Change.NEW in term.changes:
        yield period(term.start, term.end)
    for change in set(term.changes) - {Change.NEW}:
        until = short_date(term.end - dt.timedelta(days=1)) if term.end else ""
        yield str(CHANGES[change]) % {"until": until, "title": term.title}
