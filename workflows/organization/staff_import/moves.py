"""Decides whether a registered person's new position replaces a job that the list no longer gives them.

This does not depend on whether the list is complete, because the list names the person.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.name_keys import NameKey
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.positions.dates import end_of_day, start_of_day
from saanphaen.workflows.organization.staff_import.people_matching import ListedPerson
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.structure.office_names import tidy

INSTEAD: Final = "instead"
"""The prefix of the answer that names the position which the new one replaces."""
BOTH: Final = "both"
"""The answer that the person keeps their other positions."""


@dataclass(slots=True)
class Moves:
    """The appointments that new positions replace, with the rejected lines and the questions."""

    replaced_by_line: dict[int, KnownTerm] = field(default_factory=dict)
    asked_ids: set[int] = field(default_factory=set)
    """The appointments that a question is about."""
    rejected_lines: dict[int, LineIssue] = field(default_factory=dict)
    questions: list[StaffImportQuestion] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class MoveFinder:
    """Compares the new positions of registered people with their present jobs."""

    lines: Sequence[StaffLine]
    positions: Mapping[int, str]
    """The position of every line that has one, whether or not it is imported."""
    register: RegisterSnapshot
    answers: Mapping[str, str]
    ending: Collection[int]
    """The appointments that the user has already chosen to end."""

    def find(self, people: Sequence[ListedPerson], granted: Collection[int], unplaced: Collection[NameKey]) -> Moves:
        """Ask about the `granted` lines. A name in `unplaced` is also on a line whose position is not known yet."""
        moves = Moves()
        found = [move for listed in people if listed.key not in unplaced for move in self._moves_of(listed, granted)]
        work = self.register.work_in([job for _listed, _numbers, jobs in found for job in jobs])
        replaced_ids: set[int] = set()
        for listed, numbers, jobs in found:
            open_jobs = [job for job in jobs if job.id not in replaced_ids]
            if open_jobs and (replaced := self._ask(listed, numbers, open_jobs, work, moves)):
                moves.replaced_by_line.update(dict.fromkeys(numbers, replaced))
                replaced_ids.add(replaced.id)
        return moves

    def _moves_of(
        self, listed: ListedPerson, granted: Collection[int]
    ) -> Iterator[tuple[ListedPerson, list[int], list[KnownTerm]]]:
        """Yield the lines of each new position, with the unlisted jobs that overlap it."""
        register = self.register
        appointments = register.terms_by_person.get(listed.person.id, ()) if listed.person else ()
        listed_positions = dict.fromkeys(self.positions[number] for number in listed.lines)
        jobs = [job for job in appointments if job.position not in listed_positions and register.is_present_job(job)]
        # A position that the person has or had is compared with its own appointment.
        held = {appointment.position for appointment in appointments}
        for position in listed_positions if jobs else ():
            numbers = [number for number in listed.lines if number in granted and self.positions[number] == position]
            if not numbers or position in held or not register.is_job(position):
                continue
            line = self.lines[numbers[0]]
            start = start_of_day(line.start) if line.start else register.today
            end = end_of_day(line.end) if line.end else None
            overlapping = [job for job in jobs if job.overlaps(start, end)]
            if overlapping and (end is None or end > register.now):
                yield listed, numbers, overlapping

    def _ask(
        self, listed: ListedPerson, numbers: list[int], jobs: Sequence[KnownTerm], worked: Collection[int], moves: Moves
    ) -> KnownTerm | None:
        """Ask which job the position replaces, and return it.

        If only the office differs and the person has not worked in the job, the line simply corrects it.
        """
        line = self.lines[numbers[0]]
        by_answer = {f"{INSTEAD}:{job.position}": job for job in jobs}
        ticked = [answer for answer, job in by_answer.items() if job.id in self.ending]
        corrected = [
            answer
            for answer, job in by_answer.items()
            if line.start == day_of(job.start) and tidy(line.position or "") == tidy(job.title) and job.id not in worked
        ]
        key = f"move:{numbers[0]}"
        options = [*by_answer, BOTH, SKIP_LINES]
        answer = self.answers[key] if self.answers.get(key) in options else next(iter([*ticked, *corrected]), "")
        moves.asked_ids.update(job.id for job in jobs)
        moves.questions.append(
            StaffImportQuestion(
                key=key, asked=QuestionKind.MOVE, words=listed.name, lines=numbers, options=options, answer=answer
            )
        )
        if answer in {"", SKIP_LINES}:
            reason = StaffImportReason.LEFT_OUT if answer else StaffImportReason.OPEN
            moves.rejected_lines.update(dict.fromkeys(numbers, LineIssue(reason, "unit", listed.name)))
        return by_answer.get(answer)
