"""The list in the import preview on which a user ticks whose rows are taken."""

from __future__ import annotations

from dataclasses import dataclass

from saanphaen.web.core.text.imports.figures import describe_figures
from saanphaen.web.core.text.imports.owners import owner_label
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion, RowOwner
from saanphaen.workflows.imports.readers.owners.report import OWNERS_QUESTION


@dataclass(frozen=True, slots=True)
class OwnerList:
    """The provinces and budget units that a file names."""

    interpretation: Interpretation
    kind: str
    next_question: InterpretationQuestion | None

    @property
    def is_question(self) -> bool:
        """Whether the list is the next question. A preview of an earlier release has the question without a list."""
        return bool(self.interpretation.owners and self.next_question and self.next_question.reason == OWNERS_QUESTION)

    @property
    def entries(self) -> list[tuple[RowOwner, str, str]]:
        """Each owner with its label, and with its count and sum."""
        return [
            (owner, owner_label(owner), describe_figures(self.kind, owner.outcome.count, owner.outcome.baht))
            for owner in self.interpretation.owners
        ]

    @property
    def taken(self) -> list[str]:
        """The labels of the ticked owners."""
        return [owner_label(owner) for owner in self.interpretation.owners if owner.is_taken]
