"""Corrects the start of a registered appointment where a staff list gives another first day.

The list's day applies unless it conflicts with something, and then the user chooses. The register's day is proposed if
it is the better-founded one. If either could be right, the lines wait for the answer.

A later start is settled before the holders of a position are compared, because it may free the position for somebody.
An earlier start is settled afterwards, when it is known until when the others hold it.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.roles import role_of, split_group
from saanphaen.workflows.organization.staff_import.proposed_term import ProposedTerm, ProposedTerms, StartCorrection
from saanphaen.workflows.organization.staff_import.questions import (
    SKIP_LINES,
    QuestionKind,
    StaffImportQuestion,
    StartConflict,
)
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.spellings import KEEP, TAKE

START_PREFIX: Final = "start:"
"""The prefix of a question's key, which continues with the listed day and the line: `start:2027-03-01:12`."""
_KEPT_BY_DEFAULT: Final = frozenset({StartConflict.CORRECTED, StartConflict.EARLIER_POSITION, StartConflict.TAKEN})


@dataclass(frozen=True, slots=True)
class _Obstacle:
    """What conflicts with a listed start, with the people and the day that explain it."""

    conflict: StartConflict
    people: Sequence[str] = ()
    day: dt.date | None = None


class StartDates:
    """Compares the listed starts with those of the matched appointments. Create it before `start` is overwritten."""

    def __init__(self, terms: ProposedTerms, register: RegisterSnapshot, answers: Mapping[str, str]) -> None:
        self._terms = terms
        self._register = register
        self._answers = answers
        self._listed_terms = {term.known.id: term for term in terms.appointments if term.known}
        self._rivals: dict[tuple[str, int], list[ProposedTerm]] = defaultdict(list)
        self._corrections: dict[ProposedTerm, StartCorrection] = {}
        for term in sorted(terms.appointments, key=lambda term: term.start or register.today):
            self._rivals[_rivalry(term)].append(term)
            if term.known and term.start:
                opening = self._opening_appointment(term.known, term.start)
                if opening and day_of(opening.start) != day_of(term.start):
                    self._corrections[term] = StartCorrection(opening, term.start)
        self._dated_ends = {term for term in terms.appointments if term.end}

    def settle_later_starts(self) -> None:
        """Apply the listed starts that are after the register's."""
        later = {term: moved for term, moved in self._corrections.items() if moved.start > moved.appointment.start}
        work = self._register.work_in([moved.appointment for moved in later.values()])
        for term, moved in later.items():
            if term.position != moved.appointment.position:  # The user has kept a transfer to another position.
                continue
            existing = moved.appointment
            period = work.get(existing.id)
            predecessor = self._waiting_predecessor(term, existing)
            obstacle = None
            if period and period.first < moved.start:
                obstacle = _Obstacle(StartConflict.WORKED, day=day_of(max(period.first, existing.start)))
            elif predecessor:
                obstacle = _Obstacle(StartConflict.HANDOVER, [predecessor.person])
            if self._takes_listed_start(term, moved, obstacle):
                _correct_start(term, replace(moved, predecessor=predecessor))

    def settle_earlier_starts(self) -> None:
        """Apply the listed starts that are before the register's."""
        for term, moved in self._corrections.items():
            is_earlier = term.position == moved.appointment.position and moved.start < moved.appointment.start
            if not is_earlier or term.lines[0] in self._terms.rejected_lines:
                continue
            holders = self._holders_between(term, moved)
            people = [person for holder in holders if (person := _person_of(holder))]
            obstacle = None
            if any((holder.start or self._register.today) >= moved.start for holder in holders):
                obstacle = _Obstacle(StartConflict.TAKEN, people)
            elif holders:
                obstacle = _Obstacle(StartConflict.HANDOVER, people)
            elif self._held_another_position(moved):
                obstacle = _Obstacle(StartConflict.EARLIER_POSITION)
            if self._takes_listed_start(term, moved, obstacle):
                _correct_start(term, moved)
                for holder in holders:
                    self._terms.end_at(holder, moved.start)

    def _opening_appointment(self, matched: KnownTerm, listed_start: dt.datetime) -> KnownTerm | None:
        """Return the appointment whose start the list gives, or None if it is that of an earlier job in the position.

        An extension or a return is stored as a further appointment, while the list goes on giving the first start.
        """
        earlier = [
            other
            for other in self._register.terms_by_person[matched.person]
            if other.position == matched.position
            and other.id not in self._listed_terms
            and other.overlaps(listed_start, matched.start)
        ]
        if not earlier or listed_start >= matched.start:
            return matched
        first = min(earlier, key=lambda other: other.start)
        if day_of(first.start) == day_of(listed_start):
            return None
        return first if first.title == matched.title else matched

    def _waiting_predecessor(self, term: ProposedTerm, existing: KnownTerm) -> KnownTerm | None:
        """Return the serving holder who is to hand over at the old start, unless the list says what happens then."""
        others = [other for other in self._rivals[_rivalry(term)] if other is not term]
        if existing.start <= self._register.now or any(
            not other.known or other in self._dated_ends for other in others
        ):
            return None
        holders = self._register.terms_by_position[existing.position] if existing.replaces else ()
        return next((other for other in holders if (other.id, other.end) == (existing.replaces, existing.start)), None)

    def _holders_between(self, term: ProposedTerm, moved: StartCorrection) -> list[ProposedTerm | KnownTerm]:
        """Return the terms that would overlap the appointment if it started earlier."""
        existing = moved.appointment
        registered = (
            self._register.terms_by_position[term.position]
            if _has_single_holder(term)
            else self._register.terms_by_person[existing.person]
        )
        rejected = self._terms.rejected_lines
        listed = [other for other in self._rivals[_rivalry(term)] if other.lines[0] not in rejected]
        listed_ids = {existing.id, *(other.known.id for other in listed if other.known)}
        unlisted = [other for other in registered if other.position == term.position and other.id not in listed_ids]
        return [
            *(other for other in unlisted if other.overlaps(moved.start, existing.start)),
            *(
                other
                for other in listed
                if other is not term
                and (other.start or self._register.today) < existing.start
                and (other.end is None or other.end > moved.start)
            ),
        ]

    def _held_another_position(self, moved: StartCorrection) -> bool:
        """Return whether the person came from another position. Lists often keep the day on which service began."""
        existing = moved.appointment
        return any(
            other.takes_effect and other.end is not None and moved.start < other.end <= existing.start
            for other in self._register.terms_by_person[existing.person]
        )

    def _takes_listed_start(self, term: ProposedTerm, moved: StartCorrection, obstacle: _Obstacle | None) -> bool:
        """Return whether the listed start applies. Ask if something conflicts with it."""
        person = self._register.people[moved.appointment.person]
        is_corrected = "valid_from" in person.corrected
        if obstacle is None and not is_corrected:
            return True
        obstacle = obstacle or _Obstacle(StartConflict.CORRECTED)
        keep = f"{KEEP}:{day_of(moved.appointment.start)}"
        take = f"{TAKE}:{day_of(moved.start)}"
        options = [keep, SKIP_LINES if obstacle.conflict is StartConflict.TAKEN else take]
        key = f"{START_PREFIX}{day_of(moved.start)}:{term.lines[0]}"
        default_answer = keep if is_corrected or obstacle.conflict in _KEPT_BY_DEFAULT else ""
        answer = self._answers[key] if self._answers.get(key) in options else default_answer
        # The other terms in the position may depend on this one, so they wait too.
        numbers = sorted(number for rival in self._rivals[_rivalry(term)] for number in rival.lines)
        self._terms.questions.append(
            StaffImportQuestion(
                key=key,
                asked=QuestionKind.START,
                words=term.who.name,
                lines=numbers,
                options=options,
                answer=answer,
                held_by=obstacle.people,
                conflict=obstacle.conflict,
                conflict_day=obstacle.day,
            )
        )
        if answer not in {keep, take}:
            reason = StaffImportReason.LEFT_OUT if answer else StaffImportReason.OPEN
            self._terms.rejected_lines.update(dict.fromkeys(numbers, LineIssue(reason, "from", term.who.name)))
        return answer == take


def _correct_start(term: ProposedTerm, moved: StartCorrection) -> None:
    term.start_correction = moved
    if term.known and term.known.id == moved.appointment.id:
        term.start = moved.start


def _has_single_holder(term: ProposedTerm) -> bool:
    return role_of(split_group(term.position)[0]).has_single_holder


def _rivalry(term: ProposedTerm) -> tuple[str, int]:
    """Return the key of the terms that must not overlap: all in a single-holder position, or else one person's."""
    return term.position, 0 if _has_single_holder(term) else id(term.who)


def _person_of(holder: ProposedTerm | KnownTerm) -> str | None:
    if isinstance(holder, KnownTerm):
        return holder.person
    return holder.who.person.id if holder.who.person else None
