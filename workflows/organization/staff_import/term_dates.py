"""From when until when somebody of a list holds a position, and what of it the register does not say yet."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Final

from workflows.core.calendar import moment_of
from workflows.organization.positions.dates import last_day
from workflows.organization.roles import role_of, split_group
from workflows.organization.staff_import.departure_remarks import last_day_in, remark_of
from workflows.organization.staff_import.people_matching import Someone
from workflows.organization.staff_import.proposed_term import Change, Term, Terms
from workflows.organization.staff_import.questions import LEAVE, Asked, Question
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.register_snapshot import KnownTerm, Register
from workflows.organization.staff_import.returning_staff import ask_for_returns
from workflows.organization.staff_import.spellings import PLACE, ask_spelling, keeps_register
from workflows.organization.structure.office_names import tidy

IN_TURN: Final = "in_turn"
NO_END: Final = "no_end"
UNTIL: Final = "until"
"""Begins the answer that a day is the last one."""
BETWEEN: Final = ", "
"""Between two jobs that somebody has in one office."""


def find_terms(
    lines: Sequence[StaffLine], people: Iterable[Someone], positions: Mapping[int, str], register: Register,
    answers: Mapping[str, str],
) -> Terms:  # fmt: skip
    """Return who of the list holds what, compared with the register."""
    terms = Terms()
    for one in people:
        by_position: dict[str, list[int]] = defaultdict(list)
        for number in one.lines:
            if number in positions and not _is_wrong(number, lines[number], register, terms):
                by_position[positions[number]].append(number)
        for position, numbers in by_position.items():
            terms.found += _terms_of(one, position, numbers, lines, register.now)
    for term in terms.found:
        _find_known(term, register)
        term.start = term.known.start if term.known else term.start
    for term in terms.found:
        _keep_place(term, terms, register, answers)
        _ask_for_end(term, lines, terms, answers, register.now)
    _sole(terms, register, answers)
    tells_ends = any(line.end for line in lines)
    for term in terms.found:
        _compare(term, tells_ends=tells_ends)
        _keep_title(term, terms, answers)
        _keep_end(term, terms, answers, register.now)
    ask_for_returns(terms, register, answers)
    for term in terms.found:
        if Change.NEW in term.changes and term.start is None:
            term.start = _first_moment(term, terms, register)
    terms.found = [term for term in terms.found if term.lines[0] not in terms.wrong]
    return terms


def _is_wrong(number: int, line: StaffLine, register: Register, terms: Terms) -> bool:
    if line.start and line.end and line.end < line.start:
        terms.wrong[number] = Why(Reason.PERIOD, "to", line.end.isoformat())
    elif line.start is None and line.end and _after(line.end) <= register.now:
        terms.wrong[number] = Why(Reason.OVER, "to", line.end.isoformat())
    return number in terms.wrong


def _after(day: dt.date) -> dt.datetime:
    """Return the moment at which a last day is over."""
    return moment_of(day + dt.timedelta(days=1), dt.time())


def _terms_of(
    one: Someone, position: str, numbers: Sequence[int], lines: Sequence[StaffLine], now: dt.datetime
) -> Iterator[Term]:
    """Yield the terms of one person in one position; lines whose time meets are one, but for a job that is to come."""
    found: list[Term] = []
    earliest, several = dt.date.min, not role_of(split_group(position)[0]).sole
    for number in sorted(numbers, key=lambda number: (lines[number].start or earliest, number)):
        line = lines[number]
        start = moment_of(line.start, dt.time()) if line.start else None
        end = _after(line.end) if line.end else None
        job = " ".join((line.position or "").split())
        before = found[-1] if found else None
        comes = start is not None and start > now and (before is None or before.start is None or before.start < start)
        if several and before and comes and _is_another(job, before.title):
            before.end = min(filter(None, (before.end, start)))
        if before is None or (before.end is not None and start is not None and before.end <= start):
            found.append(Term(one, position, [number], start, end, job))
            continue
        before.lines.append(number)
        before.start = before.start or start
        before.end = max(before.end, end) if before.end and end else None
        if _is_another(job, before.title):
            before.title = BETWEEN.join(filter(None, (before.title, job)))
    yield from found


def _sole(terms: Terms, register: Register, answers: Mapping[str, str]) -> None:
    """Ask who holds a position that one person has at a time, where the list and the register name several."""
    claims: dict[str, list[Term]] = defaultdict(list)
    for term in terms.found:
        if role_of(split_group(term.position)[0]).sole:
            if term.known and term.end is None and term.known.end and term.known.end > register.now:
                term.end = term.known.end  # a successor is known already
            claims[term.position].append(term)
    for position, claimed in claims.items():
        _settle(position, claimed, terms, register, answers)


def _settle(
    position: str, claimed: Sequence[Term], terms: Terms, register: Register, answers: Mapping[str, str]
) -> None:
    spoken_of = {term.known.id for term in claimed if term.known}
    against = [
        other
        for other in register.of_position.get(position, ())
        if other.id not in spoken_of and any(_is_in_the_way(other, term, register.now) for term in claimed)
    ]
    seats: list[Term | KnownTerm] = sorted([*against, *claimed], key=lambda seat: seat.start or register.today)
    begins = [seat.start or register.today for seat in seats]
    if all(seat.end and seat.end <= after for seat, after in zip(seats, begins[1:], strict=False)):
        return
    key = f"holder:{position}"
    options = [*([IN_TURN] if len(set(begins)) == len(begins) else []), *(f"line:{term.lines[0]}" for term in claimed)]
    answer = answers.get(key, "")
    numbers = [number for term in claimed for number in term.lines]
    held_by = [other.person for other in against]
    terms.questions.append(Question(key, Asked.HOLDER, position, numbers, [*options, LEAVE], answer, held_by))
    if answer not in options:
        why = Reason.LEFT_OUT if answer == LEAVE else Reason.OPEN
        terms.wrong.update(dict.fromkeys(numbers, Why(why, "position", position)))
    elif answer == IN_TURN:
        for seat, after in pairwise(seats):
            _hand_over(seat, after, terms, after.start or register.today)
    else:
        chosen = next(term for term in claimed if answer == f"line:{term.lines[0]}")
        others = [number for term in claimed if term is not chosen for number in term.lines]
        terms.wrong.update(dict.fromkeys(others, Why(Reason.ALONE, "position", position, chosen.lines[0])))
        mine = chosen.who.person.id if chosen.who.person else ""
        for other in register.of_position.get(position, ()):
            if other.person == mine or not other.meets(chosen.start or register.today, chosen.end):
                continue
            if chosen.end and chosen.end <= register.now:  # what was is not written anew
                terms.wrong.update(dict.fromkeys(chosen.lines, Why(Reason.HELD, "position", position)))
                return
            if other.start > max(chosen.start or register.now, register.now):
                chosen.end = min(chosen.end or other.start, other.start)  # who is to come comes
                continue
            if chosen.start and other.start <= register.now and chosen.start <= other.start:
                chosen.start = None  # it cannot have been both before: from now on
            _hand_over(other, chosen, terms, max(other.start, chosen.start or register.today))


def _is_in_the_way(other: KnownTerm, term: Term, now: dt.datetime) -> bool:
    is_own = term.who.person is not None and term.who.person.id == other.person
    return not is_own and other.meets(term.start or now, term.end)


def _hand_over(seat: Term | KnownTerm, after: Term | KnownTerm, terms: Terms, moment: dt.datetime) -> None:
    """Let one person hold a position up to the moment at which the next one comes."""
    if isinstance(seat, Term):
        seat.end = min(seat.end or moment, moment)
        before = seat.known
    else:
        before = seat
        if seat.end is None or seat.end > moment:
            terms.ended[seat.id] = moment
    if isinstance(after, Term):
        after.follows = before


def _is_another(job: str, title: str) -> bool:
    """Tell whether a job is none of those that a title names."""
    return bool(job) and tidy(job) not in map(tidy, title.split(BETWEEN))


def _find_known(term: Term, register: Register) -> None:
    """Find what the register has of a term: of several holdings the one of whose time the list speaks."""
    who, now = term.who.person, register.now
    held = (known for known in (register.of_person.get(who.id, ()) if who else ()) if known.position == term.position)
    mine = sorted((known for known in held if known.has_begun), key=lambda known: known.start)
    meeting = [known for known in mine if known.meets(term.start or now, term.end)]
    if term.start and term.start > now:
        _find_coming(term, meeting, now)
        return
    said, until = term.end, term.end if term.end and term.end <= now else now
    term.known = next((known for known in reversed(meeting) if known.start <= until), None)
    if term.known is None and term.start is None:  # whom somebody has ended does not come back unasked
        term.known = next((known for known in reversed(mine) if known.was_ended and known.start <= until), None)
    later = next((known for known in mine if known.start > until), None)
    if later and term.known is None and term.start is None and not _is_another(term.title, later.title):
        term.known = later
    elif later and (said is None or said > later.start):
        term.end = later.start
    is_settled = term.known and term.known.end and term.known.end > now and (later or term.known.was_ended)
    if said is None and term.known and is_settled:
        term.end = term.known.end  # a list that gives no last day does not undo the one that is known


def _keep_place(term: Term, terms: Terms, register: Register, answers: Mapping[str, str]) -> None:
    """Let somebody choose where a person is who was moved in the register, and whom the list has at the old place."""
    person, now = term.who.person, register.now
    if person is None or (term.known and term.known.goes_on(now)) or (term.end and term.end <= now):
        return
    mine = register.of_person.get(person.id, ())
    ended = [known.end for known in mine if known.position == term.position and known.was_ended and known.end]
    listed = {other.position for other in terms.found if other.who is term.who}
    since = [
        known
        for known in mine
        if known.goes_on(now) and known.position not in listed and split_group(known.position)[1] in register.offices
        and ended and max(ended) <= known.start <= now and (term.start is None or term.start <= known.start)
    ]  # fmt: skip
    if not since:
        return
    present = since[-1]
    what = "position" if split_group(present.position)[1] == split_group(term.position)[1] else "unit"
    both = f"{PLACE}{present.position}", f"{PLACE}{term.position}"
    asked = ask_spelling(person, what, tuple(term.lines), both, answers, is_corrected=True)
    terms.questions.append(asked)
    terms.settled.add(present.id)
    if keeps_register(asked):
        term.position, term.known, term.title = present.position, present, present.title
        term.start, term.end = present.start, present.end
    else:
        term.gives_up = present


def _ask_for_end(
    term: Term, lines: Sequence[StaffLine], terms: Terms, answers: Mapping[str, str], now: dt.datetime
) -> None:
    """Ask whether the day in a remark is the last one; nothing waits for the answer, and nothing ends without it."""
    for number in term.lines:
        remark = remark_of(lines[number])
        day = last_day_in(remark)
        if day is None or lines[number].end or _after(day) <= max(now, term.start or now):
            continue
        if term.known and last_day(term.known.end) == day:
            continue
        key, options = f"remark:{number}", [f"{UNTIL}:{day.isoformat()}", NO_END]
        answer = answers.get(key, "")
        words = f"{term.who.name}: {remark}"
        terms.questions.append(
            Question(key, Asked.REMARK, words, [number], options, answer if answer in options else "")
        )
        if answer == options[0]:
            term.end = _after(day)


def _find_coming(term: Term, meeting: Sequence[KnownTerm], now: dt.datetime) -> None:
    """Find what the register has of somebody who is to come; another job from that day on is a holding of its own."""
    term.known = next((known for known in meeting if known.start > now), None) or next(iter(meeting), None)
    several = not role_of(split_group(term.position)[0]).sole
    if term.known and term.known.start <= now and several and _is_another(term.title, term.known.title):
        term.known, term.gives_up, term.follows = None, term.known, term.known


def _compare(term: Term, *, tells_ends: bool) -> None:
    """Find what the list says otherwise than the register."""
    known = term.known
    if known is None:
        term.changes = (Change.NEW,)
        return
    changes = []
    if last_day(term.end) != last_day(known.end) and (term.end or tells_ends or known.was_ended):
        shorter = known.end is None or (term.end is not None and term.end < known.end)
        changes.append(Change.ENDS if shorter else Change.GOES_ON)
    if term.title and tidy(term.title) != tidy(known.title):
        changes.append(Change.TITLE)
    term.changes = tuple(changes)


def _keep_title(term: Term, terms: Terms, answers: Mapping[str, str]) -> None:
    """Let somebody choose the job's name where it was corrected in the register."""
    person = term.who.person
    if person is None or term.known is None or Change.TITLE not in term.changes or "title" not in person.corrected:
        return
    asked = ask_spelling(person, "title", tuple(term.lines), (term.known.title, term.title), answers)
    terms.questions.append(asked)
    if keeps_register(asked):
        term.changes = tuple(change for change in term.changes if change is not Change.TITLE)


def _keep_end(term: Term, terms: Terms, answers: Mapping[str, str], now: dt.datetime) -> None:
    """Let somebody choose the last day that is to come, where people have said another one than the list.

    Where the list says what comes after it, or who follows, its day counts.
    """
    person, known = term.who.person, term.known
    is_over = known is not None and known.end is not None and known.end <= now
    if person is None or known is None or is_over or not {Change.ENDS, Change.GOES_ON} & set(term.changes):
        return
    beside = sum(other.who is term.who and other.position == term.position for other in terms.found) > 1
    was_said = "valid_to" in person.corrected or (known.was_ended and known.end is not None)
    if beside or not was_said or role_of(split_group(term.position)[0]).sole:
        return
    days = [day.isoformat() if (day := last_day(end)) else "" for end in (known.end, term.end)]
    asked = ask_spelling(person, "to", tuple(term.lines), (days[0], days[1]), answers, is_corrected=True)
    terms.questions.append(asked)
    if keeps_register(asked):
        term.end = known.end
        term.changes = tuple(change for change in term.changes if change is Change.TITLE)


def _first_moment(term: Term, terms: Terms, register: Register) -> dt.datetime:
    """Return when somebody begins of whom the list gives no day: with today, or when the place became free today."""
    who, sole = term.who.person, role_of(split_group(term.position)[0]).sole
    before = [one for one in register.of_position.get(term.position, ()) if sole or (who and one.person == who.id)]
    ends = [terms.ended.get(one.id, one.end) for one in before if one.has_begun]
    return max([register.today, *(end for end in ends if end and end <= register.now)])
