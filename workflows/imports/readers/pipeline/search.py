"""Uses an imported file's own counts and totals to decide how to read it, and asks where they cannot.

A choice is one decision, such as the unit of money. A check compares a total in the file with the rows that were read.
A trial reads the file again with another option for one choice. If only one option passes the checks, the choice is
settled without asking the user.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from math import inf
from typing import Final

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    get_chosen_value,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.model import (
    Check,
    CheckKind,
    Interpretation,
    InterpretationQuestion,
    RowRole,
)
from saanphaen.workflows.imports.readers.sheets import CellRef

_CHECKABLE_ASPECTS: Final = (
    Aspect.RECORD_START,
    Aspect.MONEY_UNIT,
    Aspect.MONEY_COLUMNS,
    Aspect.DECIMAL_MARK,
    Aspect.NAME_COLUMN,
    Aspect.SEVERAL_YEARS,
    Aspect.REPEATED_NAMES,
    Aspect.OTHER_TABLE,
    Aspect.SUBTOTALS,
)
_SKIPPING_ASPECTS: Final = (
    Aspect.STRUCK_OUT,
    Aspect.HIDDEN_TEXT,
    Aspect.HIDDEN_ROWS,
    Aspect.OTHER_PROVINCES,
    Aspect.ROW,
)
"""Totals never decide these aspects, because a formula also adds up the cells that should be skipped."""
_SEARCHED_ASPECTS: Final = (*_CHECKABLE_ASPECTS, *_SKIPPING_ASPECTS)

Trials = Mapping[str, Interpretation]


class InterpretationSearch:
    """Searches for the best interpretation by changing one choice at a time, in a limited number of passes."""

    def __init__(
        self, initial: Interpretation, user_choices: Choices, attempt: Callable[[Choices], Interpretation], passes: int
    ) -> None:
        self._best = initial
        self._user_choices = user_choices
        self._read_with_choices = attempt
        self._remaining_passes = passes
        self._open_questions: dict[str, InterpretationQuestion] = {}
        self._evidence: dict[str, CellRef] = {}
        self._explained_checks: set[tuple[CheckKind, CellRef]] = set()
        self.settled: dict[str, str] = {}
        """The choices that the checks have decided."""

    def run(self) -> Interpretation:
        """Return the best interpretation, with the questions that remain."""
        for question in self._best.questions:
            if question.choice.aspect in _SEARCHED_ASPECTS:
                self._answer(question)
        self._explain_by_rejected_rows()
        asked_keys = {question.choice.key for question in self._best.questions}
        for choice in [
            candidate for aspect in _SEARCHED_ASPECTS for candidate in self._best.choices if candidate.aspect is aspect
        ]:
            if choice.key not in asked_keys and (
                choice.origin is not ChoiceOrigin.USER or choice.aspect in _SKIPPING_ASPECTS
            ):
                self._explain(choice)
        questions = [self._open_questions.pop(question.choice.key, question) for question in self._best.questions]
        questions += [question for question in self._open_questions.values() if question.reason == "check_differs"]
        choices = [
            replace(choice, origin=ChoiceOrigin.CHECKED, source=self._evidence[choice.key])
            if choice.key in self.settled
            else choice
            for choice in self._best.choices
        ]
        sheets_with_questions = {
            question.choice.sheet for question in questions if question.choice.aspect in _SEARCHED_ASPECTS
        }
        for question in self._mismatches():
            if get_chosen_value(self._user_choices, Aspect.MISMATCH, sheet=question.choice.sheet):
                choices.append(replace(question.choice, origin=ChoiceOrigin.USER))
            elif question.choice.sheet not in sheets_with_questions:
                questions.append(question)
        checks = [
            replace(check, is_explained=True) if _check_id(check) in self._explained_checks else check
            for check in self._best.checks
        ]
        return replace(self._best, choices=choices, checks=checks, questions=questions)

    def _try_options(self, choice: InterpretationChoice) -> Trials:
        """Read the file with every option, or with none if the remaining passes do not suffice."""
        others = [option for option in choice.options if option != choice.value]
        if not others or len(others) > self._remaining_passes:
            return {}
        self._remaining_passes -= len(others)
        tried = {option: self._read_with_choices({**self.settled, choice.key: option}) for option in others}
        return {option: tried.get(option, self._best) for option in choice.options}

    def _answer(self, question: InterpretationQuestion) -> None:
        """Settle a reader's question if the file confirms one option and contradicts each that gives another result."""
        choice = question.choice
        trials = self._try_options(choice)
        failed = {option: _failures(trial, choice.sheet) for option, trial in trials.items()}
        failed_checks = [check for checks in failed.values() for check in checks]
        fitting = [option for option, checks in failed.items() if not checks]
        if choice.aspect in _CHECKABLE_ASPECTS and _options_give_same_result(choice, fitting, trials):
            option = choice.value if choice.value in fitting else fitting[0]
            if proof := next((check for check in failed_checks if _resolves(choice, trials[option], [check])), None):
                self._settle(choice, option, proof)
                return
        self._open_questions[choice.key] = replace(
            question, outcomes={name: trial.outcome for name, trial in trials.items()}
        )

    def _explain_by_rejected_rows(self) -> None:
        """A difference needs no question if the rows that the user has rejected account for it exactly."""
        rows = [
            key
            for key, role in self._user_choices.items()
            if role == RowRole.REJECTED and split_key(key)[0] is Aspect.ROW
        ]
        if rows and (failed := set(map(_check_id, _failures(self._best, None)))):
            complete = self._read_with_choices(self.settled | dict.fromkeys(rows, RowRole.DATA.value))
            self._explained_checks |= (failed & _agreeing(complete)) - set(map(_check_id, _failures(complete, None)))

    def _explain(self, choice: InterpretationChoice) -> None:
        """Find out whether another option of a choice removes the differences on its sheet."""
        failed = [
            check for check in _failures(self._best, choice.sheet) if _check_id(check) not in self._explained_checks
        ]
        if not failed:
            return
        trials = self._try_options(choice)
        failed_ids = set(map(_check_id, failed))
        fitting = [
            name
            for name, trial in trials.items()
            if _resolves(choice, trial, failed) and not _failures(trial, choice.sheet)
        ]
        if not fitting:
            return
        # Running numbers prove nothing here, because the record start rule `number` always fits them.
        is_circular = all(check.kind is CheckKind.RUNNING_NUMBERS for check in failed)
        is_stated = choice.aspect is Aspect.MONEY_UNIT and choice.origin is ChoiceOrigin.FILE
        if (
            choice.aspect in _CHECKABLE_ASPECTS
            and not is_stated
            and not is_circular
            and _options_give_same_result(choice, fitting, trials)
        ):
            self._settle(choice, fitting[0], failed[0])
            return
        self._explained_checks |= failed_ids
        if choice.origin is not ChoiceOrigin.USER:
            outcomes = {name: trial.outcome for name, trial in trials.items()}
            self._open_questions[choice.key] = InterpretationQuestion(
                choice=choice, reason="check_differs", facts=_facts(failed[0]), outcomes=outcomes
            )

    def _settle(self, choice: InterpretationChoice, option: str, proof: Check) -> None:
        self.settled[choice.key] = option
        self._evidence[choice.key] = proof.source
        self._best = self._read_with_choices(self.settled)

    def _mismatches(self) -> Iterator[InterpretationQuestion]:
        """Yield one question for each sheet whose counts or totals differ for no known reason."""
        checks = self._best.checks
        confirmed = {(check.kind, check.source.sheet) for check in checks if check.agrees and not check.is_partial}
        first_failures: dict[str | None, Check] = {}
        for check in _failures(self._best, None):
            if check.kind is CheckKind.RUNNING_NUMBERS and get_chosen_value(
                self._user_choices, Aspect.RECORD_START, sheet=check.source.sheet
            ):
                continue
            is_minor = check.is_partial and (
                check.kind is CheckKind.SUM or (check.kind, check.source.sheet) in confirmed
            )
            if not is_minor and _check_id(check) not in self._explained_checks:
                first_failures.setdefault(check.source.sheet, check)
        last_total: dict[str | None, float] = {}  # The last row of each sheet that a matching total confirms.
        for check in (
            candidate
            for candidate in checks
            if candidate.agrees and candidate.kind in (CheckKind.COUNT, CheckKind.MONEY)
        ):
            row = (check.source.row or 0) if check.is_partial else inf
            last_total[check.source.sheet] = max(row, last_total.get(check.source.sheet, 0))
        for check in checks:
            if _is_gap(check) and (check.source.row or 0) > last_total.get(check.source.sheet, 0):
                first_failures.setdefault(check.source.sheet, check)
        for sheet, check in first_failures.items():
            choice = InterpretationChoice(
                aspect=Aspect.MISMATCH,
                value="accept",
                sheet=sheet,
                origin=ChoiceOrigin.ASSUMED,
                source=check.source,
                options=("accept",),
            )
            yield InterpretationQuestion(
                choice=choice, reason="missing_numbers" if _is_gap(check) else "mismatch", facts=_facts(check)
            )


def _is_gap(check: Check) -> bool:
    return check.kind is CheckKind.RUNNING_NUMBERS and check.read < check.stated


def _options_give_same_result(choice: InterpretationChoice, options: list[str], trials: Trials) -> bool:
    """Return whether the options amount to a single result.

    Two rules for where records begin often give the same records.
    """
    if choice.aspect is Aspect.RECORD_START:
        return len({trials[option].outcome for option in options}) == 1
    return len(options) == 1


def _failures(interpretation: Interpretation, sheet: str | None) -> list[Check]:
    """Return the failed counts and totals, those of whole tables first.

    A gap in the running numbers cannot choose an option, because deleting a row leaves one. More records than
    numbers is a failure, unless a stated count confirms them.
    """
    checks = interpretation.checks
    certain = {
        check.source.sheet
        for check in checks
        if check.kind is CheckKind.COUNT and check.agrees and not check.is_partial
    }
    stated = (
        check
        for check in checks
        if check.kind is not CheckKind.RUNNING_NUMBERS
        or (check.read > check.stated and check.source.sheet not in certain)
    )
    failed = (check for check in stated if not check.agrees and sheet in (None, check.source.sheet))
    return sorted(failed, key=lambda check: check.is_partial)


def _resolves(choice: InterpretationChoice, trial: Interpretation, failed: list[Check]) -> bool:
    """Return whether the failed checks agree in a trial.

    Another money column that matches its own total proves nothing.
    """
    matched = {check.stated for check in trial.checks if check.agrees}
    if choice.aspect is Aspect.MONEY_COLUMNS and any(check.stated not in matched for check in failed):
        return False
    if choice.aspect is Aspect.MONEY_UNIT and not any(matched):
        return False  # A total of 0 agrees in every unit.
    return set(map(_check_id, failed)) <= _agreeing(trial)


def _agreeing(interpretation: Interpretation) -> set[tuple[CheckKind, CellRef]]:
    return {_check_id(check) for check in interpretation.checks if check.agrees}


def _check_id(check: Check) -> tuple[CheckKind, CellRef]:
    """Return the key that identifies a check across passes.

    A row of money totals is one check, although the check cites whichever cell differs.
    """
    return check.kind, replace(check.source, column=None) if check.kind is CheckKind.MONEY else check.source


def _facts(check: Check) -> dict[str, str]:
    stated, read = (format_trimmed(figure) for figure in (check.stated, check.read))
    return {"cell": check.source.address, "stated": stated, "read": read, "check": check.kind}
