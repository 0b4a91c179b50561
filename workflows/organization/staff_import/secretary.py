"""Asks who the secretary of the unit's committee is: staff lists name jobs, and rarely this additional duty.

A list of the whole country does not ask. There, a job title such as เลขานุการ ก.บ.จ. gives the role.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.staff_import.people_matching import ListedPerson
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind, ProposedTerm
from saanphaen.workflows.organization.staff_import.questions import LEAVE_VACANT, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.register_snapshot import RegisterSnapshot

SECRETARY: Final = "secretary"
"""The key of the question."""
_PROVINCE_ROLES: Final = ("province_committee", "province_office_head", "deputy_governor", "province_strategy")
"""The secretary's role, and then the roles whose holders are offered first."""
_CLUSTER_ROLES: Final = ("cluster_committee", "cluster_office")


def ask_for_secretary(
    terms: Sequence[ProposedTerm], register: RegisterSnapshot, answers: Mapping[str, str], *, ending: Collection[int]
) -> tuple[StaffImportQuestion | None, ProposedTerm | None]:
    """Return the question if the post would be vacant after the import, and the appointment that its answer makes.

    No line waits for the answer. The appointment belongs to no line, and has the last day of the person's own job. A
    list of the whole country is not asked, because it would have 94 such questions.
    """
    if register.is_national:
        return None, None
    position, *likely_positions = _positions(register)
    chair = group("cluster_head" if register.cluster else "governor", register.unit)
    serving = _current_terms(terms, register, ending)
    if any(term.position == position for term in serving):
        return None, None
    ranks = {likely: rank for rank, likely in enumerate(likely_positions)}
    offered: dict[str | int, tuple[str, ProposedTerm]] = {}
    for term in sorted(serving, key=lambda term: ranks.get(term.position, len(ranks))):
        person = term.who.person.id if term.who.person else id(term.who)
        if term.position != chair:
            offered.setdefault(person, (f"line:{term.lines[0]}" if term.lines else f"person:{person}", term))
    candidates = dict(offered.values())
    options = [*candidates, LEAVE_VACANT]
    answer = answers[SECRETARY] if answers.get(SECRETARY) in options else ""
    question = StaffImportQuestion(
        key=SECRETARY, asked=QuestionKind.SECRETARY, words=position, lines=(), options=options, answer=answer
    )
    if (job := candidates.get(answer)) is None:
        return question, None
    ends = (appointment.end for appointment in register.terms_by_position.get(position, ()) if appointment.end)
    # If the previous secretary left earlier today, the new one starts then rather than at midnight.
    start = max((end for end in ends if register.today < end <= register.now), default=None)
    return question, ProposedTerm(
        who=job.who,
        position=position,
        lines=[],
        start=start,
        end=job.end,
        title="",
        changes=(AppointmentChangeKind.NEW,),
    )


def _positions(register: RegisterSnapshot) -> list[str]:
    return [group(role, register.unit) for role in (_CLUSTER_ROLES if register.cluster else _PROVINCE_ROLES)]


def _current_terms(
    terms: Sequence[ProposedTerm], register: RegisterSnapshot, ending: Collection[int]
) -> Sequence[ProposedTerm]:
    """Return today's terms after the import: the list's terms, and the unit's existing ones."""
    replaced = {existing.id for term in terms for existing in (term.known, term.gives_up) if existing} | {*ending}
    listed = {term.who.person.id: term.who for term in terms if term.who.person}
    all_terms = [*terms]
    for position in _positions(register):
        for existing in register.terms_by_position.get(position, ()):
            if existing.id not in replaced:
                person = register.people[existing.person]
                holder = listed.get(person.id) or ListedPerson(
                    lines=[], key=person.key, offices=set(), name=person.name, person=person
                )
                all_terms.append(
                    ProposedTerm(
                        who=holder,
                        position=existing.position,
                        lines=[],
                        start=existing.start,
                        end=existing.end,
                        title=existing.title,
                    )
                )
    return [term for term in all_terms if _covers(term, register.now)]


def _covers(term: ProposedTerm, now: dt.datetime) -> bool:
    return (term.start is None or term.start <= now) and (term.end is None or term.end > now)
