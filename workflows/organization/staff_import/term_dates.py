"""Works out the dates of the appointments in a staff list, and how they differ from the register.

A `ProposedTerm` is an appointment as the list has it, and a `KnownTerm` is one in the register. Where they disagree, an
`_ask_…` function adds a question for the user and applies the answer if there already is one. A question's `asked` is
its topic, and `words` is the text or position that it is about.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.positions.dates import end_of_day, last_day
from saanphaen.workflows.organization.roles import role_of, split_group
from saanphaen.workflows.organization.staff_import.departure_remarks import last_day_in, remark_of
from saanphaen.workflows.organization.staff_import.people_matching import ListedPerson
from saanphaen.workflows.organization.staff_import.proposed_term import (
    AppointmentChangeKind,
    ProposedTerm,
    ProposedTerms,
)
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.returning_staff import ask_for_returns
from saanphaen.workflows.organization.staff_import.spellings import POSITION_PREFIX, ask_spelling, keeps_register
from saanphaen.workflows.organization.staff_import.start_dates import StartDates
from saanphaen.workflows.organization.structure.office_names import tidy

# The answer that each person holds a position until the next one starts.
IN_TURN: Final = "in_turn"
# The answer that the date in a remark is not the person's last day.
NO_END: Final = "no_end"
UNTIL: Final = "until"
"""The prefix of the answer that confirms a date as the last day."""
JOB_SEPARATOR: Final = ", "
"""Separates two job titles that a person has in one office."""
_END_CHANGES: Final = frozenset({AppointmentChangeKind.ENDS, AppointmentChangeKind.GOES_ON})


def find_terms(
    lines: Sequence[StaffLine],
    people: Iterable[ListedPerson],
    positions: Mapping[int, str],
    register: RegisterSnapshot,
    answers: Mapping[str, str],
    *,
    replaced_by_line: Mapping[int, KnownTerm],
) -> ProposedTerms:
    """Return the appointments that the list proposes, compared with the register.

    `replaced_by_line` has the appointment that ends when the position of a line starts.
    """
    terms = ProposedTerms()
    terms_by_person: dict[int, list[ProposedTerm]] = defaultdict(list)
    for listed in people:
        by_position: dict[str, list[int]] = defaultdict(list)
        for number in listed.lines:
            if number in positions and not _reject_invalid_period(number, lines[number], register, terms):
                by_position[positions[number]].append(number)
        for position, numbers in by_position.items():
            periods = list(_merge_lines_into_terms(listed, position, numbers, lines, register.now))
            _match_periods(periods, register)
            periods[0].gives_up = periods[0].gives_up or replaced_by_line.get(numbers[0])
            terms.appointments += periods
            terms_by_person[id(listed)] += periods
    start_dates = StartDates(terms, register, answers)
    for term in terms.appointments:
        term.start = term.known.start if term.known else term.start
        _ask_about_transfer(term, terms_by_person[id(term.who)], terms, register, answers)
    start_dates.settle_later_starts()
    for term in terms.appointments:
        _ask_for_end(term, lines, terms, answers, register.now)
    _resolve_single_holder_positions(terms, register, answers)
    start_dates.settle_earlier_starts()
    has_end_dates = any(line.end for line in lines)
    for term in terms.appointments:
        _detect_changes(term, has_end_dates=has_end_dates)
        _ask_about_title(term, terms, answers)
        _ask_about_recorded_end(term, terms_by_person[id(term.who)], terms, answers, register.now)
    ask_for_returns(terms, register, answers)
    for term in terms.appointments:
        if AppointmentChangeKind.NEW in term.changes and term.start is None:
            term.start = _default_start(term, terms, register)
    terms.appointments = [term for term in terms.appointments if term.lines[0] not in terms.rejected_lines]
    return terms


def _reject_invalid_period(number: int, line: StaffLine, register: RegisterSnapshot, terms: ProposedTerms) -> bool:
    """Reject a line whose period is reversed, or is over and has no start. Return whether it is rejected."""
    if line.start and line.end and line.end < line.start:
        terms.rejected_lines[number] = LineIssue(StaffImportReason.PERIOD, "to", line.end.isoformat())
    elif line.start is None and line.end and end_of_day(line.end) <= register.now:
        terms.rejected_lines[number] = LineIssue(StaffImportReason.OVER, "to", line.end.isoformat())
    return number in terms.rejected_lines


def _merge_lines_into_terms(
    listed: ListedPerson, position: str, numbers: Sequence[int], lines: Sequence[StaffLine], now: dt.datetime
) -> Iterator[ProposedTerm]:
    """Yield one person's terms in one position. Overlapping lines are merged, except for a different future job."""
    merged: list[ProposedTerm] = []
    earliest = dt.date.min
    allows_several_holders = not role_of(split_group(position)[0]).has_single_holder
    for number in sorted(numbers, key=lambda number: (lines[number].start or earliest, number)):
        line = lines[number]
        start = moment_of(line.start, dt.time()) if line.start else None
        end = end_of_day(line.end) if line.end else None
        job = " ".join((line.position or "").split())
        previous = merged[-1] if merged else None
        if previous and start and allows_several_holders and _is_future_change_of_job(previous, job, start, now):
            previous.end = min(previous.end or start, start)
        if previous is None or _ends_by(previous, start):
            merged.append(ProposedTerm(who=listed, position=position, lines=[number], start=start, end=end, title=job))
            continue
        previous.lines.append(number)
        previous.start = previous.start or start
        previous.end = max(previous.end, end) if previous.end and end else None
        if _is_different_job(job, previous.title):
            previous.title = JOB_SEPARATOR.join(filter(None, (previous.title, job)))
    yield from merged


def _is_future_change_of_job(previous: ProposedTerm, job: str, start: dt.datetime, now: dt.datetime) -> bool:
    starts_later = previous.start is None or previous.start < start
    return start > now and starts_later and _is_different_job(job, previous.title)


def _ends_by(term: ProposedTerm, moment: dt.datetime | None) -> bool:
    return term.end is not None and moment is not None and term.end <= moment


def _resolve_single_holder_positions(
    terms: ProposedTerms, register: RegisterSnapshot, answers: Mapping[str, str]
) -> None:
    """Ask who holds each single-holder position for which the list and the register name several people."""
    claims: dict[str, list[ProposedTerm]] = defaultdict(list)
    for term in terms.appointments:
        if role_of(split_group(term.position)[0]).has_single_holder:
            if term.known and term.end is None and term.known.end and term.known.end > register.now:
                term.end = term.known.end  # a successor is known already
            claims[term.position].append(term)
    for position, claimed in claims.items():
        _resolve_holder_conflict(position, claimed, terms, register, answers)


def _resolve_holder_conflict(
    position: str,
    claimed: Sequence[ProposedTerm],
    terms: ProposedTerms,
    register: RegisterSnapshot,
    answers: Mapping[str, str],
) -> None:
    """Ask who holds a single-holder position if its terms overlap, and apply the answer."""
    matched_ids = {term.known.id for term in claimed if term.known}
    conflicting = [
        other
        for other in register.terms_by_position.get(position, ())
        if other.id not in matched_ids and any(_conflicts_with(other, term, register.now) for term in claimed)
    ]
    timeline: list[ProposedTerm | KnownTerm] = sorted(
        [*conflicting, *claimed], key=lambda tenure: tenure.start or register.today
    )
    starts = [tenure.start or register.today for tenure in timeline]
    next_starts = zip(timeline, starts[1:], strict=False)
    each_ends_before_next = all(tenure.end and tenure.end <= next_start for tenure, next_start in next_starts)
    if each_ends_before_next:
        return
    key = f"holder:{position}"
    options = [f"line:{term.lines[0]}" for term in claimed]
    if len(set(starts)) == len(starts):  # People can hold the position in turn only if they start at different times.
        options.insert(0, IN_TURN)
    answer = answers.get(key, "")
    numbers = [number for term in claimed for number in term.lines]
    held_by = [other.person for other in conflicting]
    terms.questions.append(
        StaffImportQuestion(
            key=key,
            asked=QuestionKind.HOLDER,
            words=position,
            lines=numbers,
            options=[*options, SKIP_LINES],
            answer=answer,
            held_by=held_by,
        )
    )
    if answer not in options:
        reason = StaffImportReason.LEFT_OUT if answer == SKIP_LINES else StaffImportReason.OPEN
        terms.rejected_lines.update(dict.fromkeys(numbers, LineIssue(reason, "position", position)))
    elif answer == IN_TURN:
        for tenure, successor in pairwise(timeline):
            _end_term_at_succession(tenure, successor, terms, successor.start or register.today)
    else:
        chosen = next(term for term in claimed if answer == f"line:{term.lines[0]}")
        other_lines = [number for term in claimed if term is not chosen for number in term.lines]
        terms.rejected_lines.update(
            dict.fromkeys(other_lines, LineIssue(StaffImportReason.ALONE, "position", position, chosen.lines[0]))
        )
        _make_sole_holder(chosen, terms, register)


def _make_sole_holder(chosen: ProposedTerm, terms: ProposedTerms, register: RegisterSnapshot) -> None:
    """Fit a term between the appointments that other people have in its position, by ending it or them earlier."""
    now = register.now
    chosen_id = chosen.who.person.id if chosen.who.person else ""
    for other in register.terms_by_position.get(chosen.position, ()):
        if other.person == chosen_id or not other.overlaps(chosen.start or register.today, chosen.end):
            continue
        is_over = chosen.end is not None and chosen.end <= now
        if is_over:  # An import does not rewrite the past.
            issue = LineIssue(StaffImportReason.HELD, "position", chosen.position)
            terms.rejected_lines.update(dict.fromkeys(chosen.lines, issue))
            return
        is_future_successor = other.start > max(chosen.start or now, now)
        if is_future_successor:
            chosen.end = min(chosen.end or other.start, other.start)
            continue
        covers_others_start = chosen.start is not None and chosen.start <= other.start <= now
        if covers_others_start:
            chosen.start = None  # Both cannot have held the position, so the chosen person starts today.
        _end_term_at_succession(other, chosen, terms, max(other.start, chosen.start or register.today))


def _conflicts_with(other: KnownTerm, term: ProposedTerm, now: dt.datetime) -> bool:
    is_own = term.who.person is not None and term.who.person.id == other.person
    return not is_own and other.overlaps(term.start or now, term.end)


def _end_term_at_succession(
    outgoing: ProposedTerm | KnownTerm, incoming: ProposedTerm | KnownTerm, terms: ProposedTerms, moment: dt.datetime
) -> None:
    """End one person's term at the moment when the next person's begins."""
    terms.end_at(outgoing, moment)
    if isinstance(incoming, ProposedTerm):
        incoming.follows = outgoing.known if isinstance(outgoing, ProposedTerm) else outgoing


def _is_different_job(job: str, title: str) -> bool:
    """Return whether a job is not among the jobs that a combined title lists."""
    return bool(job) and tidy(job) not in map(tidy, title.split(JOB_SEPARATOR))


def _match_periods(periods: Sequence[ProposedTerm], register: RegisterSnapshot) -> None:
    """Match one person's consecutive terms in a position. An appointment matches only the first that overlaps it."""
    matched_ids = set()
    for term in periods:
        has_listed_end = term.end is not None
        _match_existing_appointment(term, register)
        if term.known is None:
            continue
        if term.known.id in matched_ids:
            term.known = None
            continue
        matched_ids.add(term.known.id)
        if has_listed_end and term.known.has_listed_end and register.people[term.known.person].left is None:
            term.known = replace(term.known, was_ended=False)  # A list may correct the last day that a list gave.


def _match_existing_appointment(term: ProposedTerm, register: RegisterSnapshot) -> None:
    """Match a term to an appointment in the register. Among several, choose the one in the listed period."""
    person = term.who.person
    now = register.now
    in_position = (
        existing
        for existing in (register.terms_by_person.get(person.id, ()) if person else ())
        if existing.position == term.position
    )
    appointments = sorted(
        (existing for existing in in_position if existing.takes_effect), key=lambda existing: existing.start
    )
    overlapping = [existing for existing in appointments if existing.overlaps(term.start or now, term.end)]
    if term.start and term.start > now:
        _match_future_appointment(term, overlapping, now)
        return
    listed_end = term.end
    cutoff = term.end if term.end and term.end <= now else now
    term.known = next((existing for existing in reversed(overlapping) if existing.start <= cutoff), None)
    if term.known is None and term.start is None:  # An ended appointment is not renewed without asking.
        term.known = next(
            (existing for existing in reversed(appointments) if existing.was_ended and existing.start <= cutoff), None
        )
    later = next((existing for existing in appointments if existing.start > cutoff), None)
    reaches_later = later is not None and (listed_end is None or listed_end > later.start)
    is_later_job = later is not None and not _is_different_job(term.title, later.title)
    if term.known is None and is_later_job and (term.start is None or reaches_later):
        term.known = later
    elif later and reaches_later:
        term.end = later.start
    has_fixed_end = term.known and term.known.end and term.known.end > now and (later or term.known.was_ended)
    if listed_end is None and term.known and has_fixed_end:
        term.end = term.known.end  # A list without a last day does not remove the recorded one.


def _ask_about_transfer(
    term: ProposedTerm,
    own_terms: Sequence[ProposedTerm],
    terms: ProposedTerms,
    register: RegisterSnapshot,
    answers: Mapping[str, str],
) -> None:
    """Ask which position is right if the register records a transfer but the list has the old position."""
    person = term.who.person
    now = register.now
    if person is None or (term.known and term.known.is_unexpired(now)) or (term.end and term.end <= now):
        return
    appointments = register.terms_by_person.get(person.id, ())
    old_ends = [
        existing.end
        for existing in appointments
        if existing.position == term.position and existing.was_ended and existing.end
    ]
    listed_positions = {other.position for other in own_terms}
    later_appointments = [
        existing
        for existing in appointments
        if existing.is_unexpired(now)
        and existing.position not in listed_positions
        and split_group(existing.position)[1] in register.offices
        and old_ends
        and max(old_ends) <= existing.start <= now
        and (term.start is None or term.start <= existing.start)
    ]
    if not later_appointments:
        return
    current = later_appointments[-1]
    field_name = "position" if split_group(current.position)[1] == split_group(term.position)[1] else "unit"
    positions = f"{POSITION_PREFIX}{current.position}", f"{POSITION_PREFIX}{term.position}"
    question = ask_spelling(person, field_name, tuple(term.lines), positions, answers, is_corrected=True)
    terms.questions.append(question)
    terms.disputed_ids.add(current.id)
    if keeps_register(question):
        term.position = current.position
        term.known = current
        term.title = current.title
        term.start = current.start
        term.end = current.end
    else:
        term.gives_up = current


def _ask_for_end(
    term: ProposedTerm, lines: Sequence[StaffLine], terms: ProposedTerms, answers: Mapping[str, str], now: dt.datetime
) -> None:
    """Ask whether the date in a remark is the last day. Without an answer, the line is imported without that end."""
    for number in term.lines:
        remark = remark_of(lines[number])
        day = last_day_in(remark)
        if day is None or lines[number].end or end_of_day(day) <= max(now, term.start or now):
            continue
        if term.known and last_day(term.known.end) == day:
            continue
        key = f"remark:{number}"
        options = [f"{UNTIL}:{day.isoformat()}", NO_END]
        answer = answers.get(key, "")
        subject = f"{term.who.name}: {remark}"
        terms.questions.append(
            StaffImportQuestion(
                key=key,
                asked=QuestionKind.REMARK,
                words=subject,
                lines=[number],
                options=options,
                answer=answer if answer in options else "",
            )
        )
        if answer == options[0]:
            term.end = end_of_day(day)


def _match_future_appointment(term: ProposedTerm, overlapping: Sequence[KnownTerm], now: dt.datetime) -> None:
    """Match a future term to the register. A different job from that day on becomes a separate appointment."""
    term.known = next((existing for existing in overlapping if existing.start > now), None) or next(
        iter(overlapping), None
    )
    allows_several_holders = not role_of(split_group(term.position)[0]).has_single_holder
    if (
        term.known
        and term.known.start <= now
        and allows_several_holders
        and _is_different_job(term.title, term.known.title)
    ):
        term.gives_up = term.known
        term.follows = term.known
        term.known = None


def _detect_changes(term: ProposedTerm, *, has_end_dates: bool) -> None:
    """Record how a term differs from the register."""
    existing = term.known
    if existing is None:
        term.changes = (AppointmentChangeKind.NEW,)
        return
    changes = [AppointmentChangeKind.STARTS] if term.start_correction else []
    if last_day(term.end) != last_day(existing.end) and (term.end or has_end_dates or existing.was_ended):
        shorter = existing.end is None or (term.end is not None and term.end < existing.end)
        changes.append(AppointmentChangeKind.ENDS if shorter else AppointmentChangeKind.GOES_ON)
    if term.title and tidy(term.title) != tidy(existing.title):
        changes.append(AppointmentChangeKind.TITLE)
    term.changes = tuple(changes)


def _ask_about_title(term: ProposedTerm, terms: ProposedTerms, answers: Mapping[str, str]) -> None:
    """Ask which job title is right if the register's title was corrected manually."""
    person = term.who.person
    if (
        person is None
        or term.known is None
        or AppointmentChangeKind.TITLE not in term.changes
        or "title" not in person.corrected
    ):
        return
    question = ask_spelling(person, "title", tuple(term.lines), (term.known.title, term.title), answers)
    terms.questions.append(question)
    if keeps_register(question):
        term.changes = tuple(change for change in term.changes if change is not AppointmentChangeKind.TITLE)


def _ask_about_recorded_end(
    term: ProposedTerm,
    own_terms: Sequence[ProposedTerm],
    terms: ProposedTerms,
    answers: Mapping[str, str],
    now: dt.datetime,
) -> None:
    """Ask which future last day is right if somebody recorded a different one than the list has.

    The list's date is used without asking if the list says what comes next, or who succeeds the person.
    """
    person = term.who.person
    existing = term.known
    is_over = existing is not None and existing.end is not None and existing.end <= now
    if person is None or existing is None or is_over or _END_CHANGES.isdisjoint(term.changes):
        return
    has_further_term = sum(other.position == term.position for other in own_terms) > 1
    was_set_manually = "valid_to" in person.corrected or (existing.was_ended and existing.end is not None)
    if has_further_term or not was_set_manually or role_of(split_group(term.position)[0]).has_single_holder:
        return
    days = [day.isoformat() if (day := last_day(end)) else "" for end in (existing.end, term.end)]
    question = ask_spelling(person, "to", tuple(term.lines), (days[0], days[1]), answers, is_corrected=True)
    terms.questions.append(question)
    if keeps_register(question):
        term.end = existing.end
        term.changes = tuple(change for change in term.changes if change not in _END_CHANGES)


def _default_start(term: ProposedTerm, terms: ProposedTerms, register: RegisterSnapshot) -> dt.datetime:
    """Return the start of a term without a start date: the start of today, or when the position became free today."""
    person = term.who.person
    sole = role_of(split_group(term.position)[0]).has_single_holder
    earlier = [
        appointment
        for appointment in register.terms_by_position.get(term.position, ())
        if sole or (person and appointment.person == person.id)
    ]
    ends = [terms.ended.get(appointment.id, appointment.end) for appointment in earlier if appointment.takes_effect]
    return max([register.today, *(end for end in ends if end and end <= register.now)])
