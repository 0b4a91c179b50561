"""Lists the owners of a whole file in its interpretation, and reports the rows that were left out."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import (
    Interpretation,
    InterpretationOutcome,
    InterpretationQuestion,
    OwnerGroup,
    OwnerMatch,
    RowOwner,
)
from saanphaen.workflows.imports.readers.owners.names import BELOW, EMPTY, UNSTATED
from saanphaen.workflows.imports.readers.sheets import join_truncated

EMPTY_NAME: Final = "(–)"
"""Stands for an empty name in the text of a finding."""
OWNERS_QUESTION: Final = "other_provinces"
"""The reason of the question that asks whose rows to take."""


class OwnerReport:
    """The owners that one pass has found, except on the sheets that repeat others."""

    def __init__(self, interpreter: Interpreter, repeated_sheets: Collection[str | None] = ()) -> None:
        self._choices = interpreter.user_choices
        groups = (
            group
            for (sheet, key), group in interpreter.owner_groups.items()
            if key == group.key and sheet not in repeated_sheets
        )
        self._groups = sorted(groups, key=lambda group: group.match)
        self._left_out = [group for group in self._groups if not group.is_taken]

    @property
    def takes_nothing(self) -> bool:
        """Whether the file has rows, but all are left out."""
        return 0 < len(self._left_out) == len(self._groups)

    def added_to(self, interpretation: Interpretation) -> Interpretation:
        """Return an interpretation with the owners. Their question comes first, because it may settle the others."""
        if not self._left_out and all(group.key == UNSTATED for group in self._groups):
            return interpretation
        by_key: dict[str, list[OwnerGroup]] = {}
        for group in self._groups:
            by_key.setdefault(group.key, []).append(group)
        chosen = self._user_choices()
        is_answered = any(choice.subject for choice in chosen)
        is_doubtful = bool(self._left_out) and not is_answered and any(group.is_doubtful for group in self._groups)
        questions = [self._question()] if is_doubtful or self.takes_nothing else []
        return replace(
            interpretation,
            owners=[_merged(groups) for groups in by_key.values()],
            choices=list({choice.key: choice for choice in (*interpretation.choices, *chosen)}.values()),
            questions=[*questions, *interpretation.questions],
        )

    def findings(self, findings: Sequence[ReaderFinding]) -> list[ReaderFinding]:
        """Replace the findings about the rows that were left out with a single one, unless the reader has done so."""
        if not self._left_out or any(finding.code is Code.OTHER_AREAS for finding in findings):
            return list(findings)
        rows = {place for group in self._left_out for place in group.rows}
        rows -= {place for group in self._groups if group.is_taken for place in group.rows}
        kept = (
            finding
            for finding in findings
            if (finding.other if finding.code is Code.JOINED else finding.at) not in rows
        )
        return [*kept, ReaderFinding(code=Code.OTHER_UNITS, text=self._names())]

    def refusal(self, interpretation: Interpretation) -> FileUnreadable:
        """Return the error for a file of which nothing is taken. The user can still choose among its owners."""
        first = self._left_out[0]
        is_ambiguous = first.match is OwnerMatch.AMBIGUOUS
        error = FileUnreadable(
            f"Expected rows of {first.unit}, but the file does not name exactly this unit.",
            reason=UnreadableReason.AMBIGUOUS_UNIT if is_ambiguous else UnreadableReason.NO_DATA,
            unit=first.unit,
            text=first.name if is_ambiguous else self._names(),
        )
        error.interpretation = self.added_to(replace(interpretation, questions=(), checks=()))
        return error

    def _names(self) -> str:
        names = ("" if group.key.startswith(BELOW) else group.name for group in self._left_out)
        return join_truncated(list(dict.fromkeys(name[:80] or EMPTY_NAME for name in names)))

    def _user_choices(self) -> list[InterpretationChoice]:
        """Return the user's choices that concern these owners."""
        aspects = (Aspect.ROWS_OF, self._groups[0].aspect)
        subjects = {"", *(group.key for group in self._groups)}
        subjects |= {EMPTY for key in subjects if key.startswith(BELOW)}
        return [
            InterpretationChoice(aspect=aspect, subject=subject, sheet=sheet, value=value, origin=ChoiceOrigin.USER)
            for (aspect, subject, sheet), value in ((split_key(key), value) for key, value in self._choices.items())
            if aspect in aspects and subject in subjects
        ]

    def _question(self) -> InterpretationQuestion:
        first = self._left_out[0]
        choice = InterpretationChoice(
            aspect=first.aspect,
            value="skip",
            origin=ChoiceOrigin.ASSUMED,
            source=first.source,
            options=("skip", "read"),
        )
        count = sum(len(group.rows) for group in self._left_out)
        return InterpretationQuestion(choice=choice, reason=OWNERS_QUESTION, facts={"count": f"{count:,}"})


def _merged(groups: Sequence[OwnerGroup]) -> RowOwner:
    """Combine one owner's rows on all sheets."""
    first = groups[0]
    amounts = [group.satang for group in groups if group.satang is not None]
    choice = InterpretationChoice(
        aspect=Aspect.ROWS_OF,
        subject=first.key,
        value="read" if any(group.is_taken for group in groups) else "skip",
        origin=ChoiceOrigin.USER if first.is_chosen else ChoiceOrigin.FILE,
        source=first.source,
    )
    count = sum(len(group.rows) for group in groups)
    return RowOwner(first.name, choice, InterpretationOutcome(count, to_baht(sum(amounts)) if amounts else None))
