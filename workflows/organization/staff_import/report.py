"""Reports what an import left unresolved. The report uses codes, so that it can be shown in any language."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from saanphaen.workflows.organization.staff_import.preview import StaffImportProposal
from saanphaen.workflows.organization.staff_import.questions import StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason


@dataclass(frozen=True, slots=True)
class Rejection:
    """Why a line is not imported."""

    why: LineIssue
    other_row: int | None  # the row of the file with which it conflicts
    question: StaffImportQuestion | None  # the open question that it waits for


@dataclass(frozen=True, slots=True)
class StaffImportReport:
    """The parts of a proposal that are still shown after the import."""

    rejections: Sequence[Rejection]  # in the order of the lines
    appointed: Sequence[tuple[str, str]]  # the position and name of people whom an answer appoints
    vacant: Sequence[str]
    names: Mapping[str, str]  # the names of offices, by code or placeholder
    remarks: Sequence[str] = ()  # finished sentences about who was appointed


def rejection_of(number: int, proposal: StaffImportProposal) -> Rejection:
    """Return why a line is not imported. The question loses its options, which name other people."""
    issue = proposal.whys[number]
    open_question = proposal.open_question_by_line.get(number) if issue.reason is StaffImportReason.OPEN else None
    return Rejection(
        issue,
        other_row(issue, proposal),
        replace(open_question, lines=(), options=(), held_by=(), paired_with="", conflict_day=None)
        if open_question
        else None,
    )


def other_row(issue: LineIssue, proposal: StaffImportProposal) -> int | None:
    """Return the row of the file to which a reason refers."""
    return proposal.lines[issue.line].at.row if issue.line is not None else None


def report_of(proposal: StaffImportProposal) -> StaffImportReport:
    """Return the report of a proposal."""
    return StaffImportReport(
        rejections=[rejection_of(number, proposal) for number in sorted(proposal.whys)],
        appointed=[(term.position, term.who.name) for term in proposal.appointed],
        # The subject (`words`) of a question about a vacancy is the position.
        vacant=[question.words for question in proposal.vacancies],
        names=proposal.names,
    )
