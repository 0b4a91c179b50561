"""Reports what an import left unresolved. The report uses codes, so that it can be shown in any language."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from workflows.organization.staff_import.preview import Proposal
from workflows.organization.staff_import.questions import Question
from workflows.organization.staff_import.reasons import Reason, Why


@dataclass(frozen=True, slots=True)
class Rejection:
    """Why a line is not imported."""

    why: Why
    other_row: int | None  # the row of the file with which it conflicts
    question: Question | None  # the open question that it waits for


@dataclass(frozen=True, slots=True)
class Report:
    """The parts of a proposal that are still shown after the import."""

    rejections: Sequence[Rejection]  # in the order of the lines
    appointed: Sequence[tuple[str, str]]  # the position and name of people whom an answer appoints
    vacant: Sequence[str]
    names: Mapping[str, str]  # the names of offices, by code or placeholder


def rejection_of(number: int, proposal: Proposal) -> Rejection:
    """Return why a line is not imported. The question loses its options, which name other people."""
    issue = proposal.whys[number]
    waiting = (question for question in proposal.questions if not question.answer and number in question.lines)
    open_question = next(waiting, None) if issue.reason is Reason.OPEN else None
    return Rejection(
        issue,
        other_row(issue, proposal),
        replace(open_question, lines=(), options=(), held_by=()) if open_question else None,
    )


def other_row(issue: Why, proposal: Proposal) -> int | None:
    """Return the row of the file to which a reason refers."""
    return proposal.lines[issue.line].at.row if issue.line is not None else None


def report_of(proposal: Proposal) -> Report:
    """Return the report of a proposal."""
    return Report(
        rejections=[rejection_of(number, proposal) for number in sorted(proposal.whys)],
        appointed=[(term.position, term.who.name) for term in proposal.appointed],
        vacant=[question.words for question in proposal.vacancies],
        names=proposal.names,
    )
