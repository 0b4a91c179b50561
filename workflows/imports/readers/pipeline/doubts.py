"""Asks one question for each cause that puts figures in doubt, so that no such figure is stored without an answer.

A reader only reports a finding whose code is in `AMOUNT_DOUBTS`. The question holds all findings of that code. Its key
ends with a digest of their rows and figures, as in `doubt:jump/3fa2c1d0`, so an answer never covers a figure that the
user has not seen. The user either accepts the figures, or corrects their cells and rows until no finding is left.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.imports.readers.findings import AMOUNT_DOUBTS, Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.account import UNEXPLAINED_COLUMN
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion, RowRole
from saanphaen.workflows.imports.readers.sheets import CellRef

ACCEPT: Final = "accept"
READ_AS_EMPTY: Final = "empty"
"""The answer about formulas without a value, which give no figure that could be accepted."""
_DIGEST_LENGTH: Final = 8


def with_doubt_questions(result: Interpretation, findings: Sequence[ReaderFinding], choices: Choices) -> Interpretation:
    """Return an interpretation with the doubts of these findings, in place of those that it had.

    The doubts wait while another question is open whose answer may change the figures.
    """
    questions = [question for question in result.questions if question.choice.aspect is not Aspect.DOUBT]
    decided = [choice for choice in result.choices if choice.aspect is not Aspect.DOUBT]
    if not all(map(_leaves_figures, questions)):
        return replace(result, choices=decided, questions=questions)
    answered = _EarlierAnswers(result, findings, choices)
    causes: dict[Code, list[ReaderFinding]] = {}
    for finding in dict.fromkeys(filter(_doubts_figure, findings)):
        if not answered.cover(finding):
            causes.setdefault(finding.code, []).append(finding)
    questions = [_with_wrong_totals(question, causes) for question in questions]
    doubts = (finding for cause in causes.values() for finding in cause)
    return with_doubts(replace(result, choices=decided, questions=questions), doubts, choices)


def doubt_question(
    findings: Sequence[ReaderFinding], options: Sequence[str], answers: Choices
) -> InterpretationQuestion:
    """Return the question about findings of one cause. Its choice has the user's answer, if there is one for them."""
    code = findings[0].code
    choice = _doubt_choice(code, findings, options)
    if (answer := answers.get(choice.key, "")) in options:
        choice = replace(choice, value=answer, origin=ChoiceOrigin.USER)
    return InterpretationQuestion(choice=choice, reason=f"doubt_{code}", findings=findings)


def ask_about_causes(findings: Iterable[ReaderFinding], answers: Choices) -> list[InterpretationQuestion]:
    """Return one question for each code of these findings, whether it is answered or not."""
    causes: dict[Code, list[ReaderFinding]] = {}
    for finding in findings:
        causes.setdefault(finding.code, []).append(finding)
    return [
        doubt_question(cause, (READ_AS_EMPTY if code is Code.UNCOMPUTED else ACCEPT,), answers)
        for code, cause in causes.items()
    ]


def with_doubts(result: Interpretation, findings: Iterable[ReaderFinding], answers: Choices) -> Interpretation:
    """Return an interpretation that also has the open questions about these findings, and the answers to the others."""
    asked = ask_about_causes(findings, answers)
    answered = [question.choice for question in asked if question.choice.origin is ChoiceOrigin.USER]
    unanswered = [question for question in asked if question.choice.origin is not ChoiceOrigin.USER]
    return replace(result, choices=[*result.choices, *answered], questions=[*result.questions, *unanswered])


def _doubt_choice(code: Code, findings: Sequence[ReaderFinding], options: Sequence[str]) -> InterpretationChoice:
    """Return the choice that answers for exactly these findings."""
    facts = [
        (finding.at, finding.other, finding.field, finding.text, finding.difference, finding.computed, finding.quote)
        for finding in findings
    ]
    digest = hashlib.sha256(ascii(facts).encode()).hexdigest()[:_DIGEST_LENGTH]
    first = findings[0]
    return InterpretationChoice(
        aspect=Aspect.DOUBT,
        subject=f"{code}/{digest}",
        value=options[0],
        origin=ChoiceOrigin.ASSUMED,
        source=first.cell or CellRef(_sheet_of(first), first.at.row if first.at else None),
        options=options,
    )


def correction_of(finding: ReaderFinding) -> InterpretationChoice | None:
    """Return the choice that removes a doubt if it is justified. An empty value stands for a text to type."""
    if finding.code is Code.POSSIBLE_TOTAL and finding.at:
        return _role_choice(finding.at, RowRole.TOTAL)
    if finding.cell:
        cell = finding.cell
        return InterpretationChoice(aspect=Aspect.CELL, subject=cell.address, sheet=cell.sheet, value="", source=cell)
    if finding.code is Code.DUPLICATE and finding.other and finding.other != finding.at:
        return _role_choice(finding.other, RowRole.REJECTED)
    return None


def _role_choice(place: RowLocation, role: RowRole) -> InterpretationChoice:
    source = CellRef(place.sheet, place.row)
    return InterpretationChoice(
        aspect=Aspect.ROW, subject=str(place.row), sheet=place.sheet, value=role.value, source=source
    )


def _leaves_figures(question: InterpretationQuestion) -> bool:
    return question.choice.aspect is Aspect.MISMATCH or question.reason == UNEXPLAINED_COLUMN


def _doubts_figure(finding: ReaderFinding) -> bool:
    """A repeat is a doubt only if it quotes figures. A statistic that occurs twice with one value is stored once."""
    return finding.code in AMOUNT_DOUBTS and (finding.code is not Code.DUPLICATE or bool(finding.quote))


def _sheet_of(finding: ReaderFinding) -> str | None:
    return finding.at.sheet if finding.at else finding.sheet


def _with_wrong_totals(
    question: InterpretationQuestion, causes: dict[Code, list[ReaderFinding]]
) -> InterpretationQuestion:
    """Move the wrong totals of a sheet from `causes` to the question that already asks about its totals."""
    if question.choice.aspect is not Aspect.MISMATCH or Code.TOTAL_MISMATCH not in causes:
        return question
    totals = causes[Code.TOTAL_MISMATCH]
    causes[Code.TOTAL_MISMATCH] = [total for total in totals if _sheet_of(total) != question.choice.sheet]
    return replace(question, findings=[total for total in totals if _sheet_of(total) == question.choice.sheet])


class _EarlierAnswers:
    """The choices and questions that already cover some doubts."""

    def __init__(self, result: Interpretation, findings: Sequence[ReaderFinding], choices: Choices) -> None:
        self._choices = choices
        self._skipped_sheets = {
            finding.sheet for finding in findings if finding.code in (Code.SHEET_SKIPPED, Code.REPEATED_SHEET)
        }
        self._odd_cells = {finding.cell for finding in findings if finding.code is Code.ODD_NUMBER}
        self._sheets_with_unit = {
            choice.sheet
            for choice in result.choices
            if choice.aspect is Aspect.MONEY_UNIT and choice.origin in (ChoiceOrigin.USER, ChoiceOrigin.CHECKED)
        }
        self._answered_cells = {
            choice.source
            for choice in result.choices
            if choice.aspect is Aspect.CELL and choice.origin is ChoiceOrigin.USER
        }
        self._explained_totals = {
            RowLocation(check.source.sheet, check.source.row or 1) for check in result.checks if check.is_explained
        }

    def cover(self, finding: ReaderFinding) -> bool:
        """Return whether a question about the finding would repeat another one."""
        sheet = _sheet_of(finding)
        if sheet in self._skipped_sheets:
            return True
        if finding.code is Code.TINY_AMOUNT and finding.cell in self._odd_cells:
            return True
        if finding.code is Code.SMALL_AMOUNTS:
            return sheet in self._sheets_with_unit
        if finding.code is Code.TOTAL_MISMATCH:
            is_accepted = get_chosen_value(self._choices, Aspect.MISMATCH, sheet=sheet) is not None
            return is_accepted or finding.at in self._explained_totals
        cell = finding.cell
        return cell is not None and (
            cell in self._answered_cells
            or any(choice_key(Aspect.CELL, cell.address, name) in self._choices for name in (sheet, None))
        )
