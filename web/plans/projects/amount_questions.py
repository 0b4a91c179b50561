"""Holds back the implausible amounts of a project's page until the user confirms them.

The page saves while the user types, so it asks in place, as it does about a conflict, and saves the other fields.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from typing_extensions import override

from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.workflows.core.money import is_implausible
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG
from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL
from saanphaen.workflows.plans.content.objects.merging import Clash, MergeResult


class AmountQuestion(Clash[str]):
    """A choice between an implausible amount (`yours`) and the stored one (`theirs`)."""

    @override
    def choice(self, side: str) -> str:
        """Return an answer that is valid only for the amount that the question quoted."""
        return Clash(f"{self.key}={self.yours}", self.yours, self.theirs).choice(side)

    def question_text(self, label: str) -> str:
        """Return the question about the field with this label."""
        return amount_question(label, _total_satang(self.yours), _reference_amount(self.theirs))


def hold_implausible(
    changed: Mapping[str, str], stored: Mapping[str, str], chosen: Collection[str]
) -> MergeResult[str]:
    """Return the changed fields with the stored value in place of each unconfirmed amount, and the open questions.

    `chosen` holds the user's answers to earlier questions.
    """
    values_to_save = dict(changed)
    questions: list[Clash[str]] = []
    for name, text in changed.items():
        is_amount = name == TOTAL or name.rpartition(":")[2].startswith(MONEY)
        if not is_amount or not is_implausible(_total_satang(text), _reference_amount(stored[name])):
            continue
        question = AmountQuestion(name, text, stored[name])
        if not question.is_chosen("yours", chosen):
            values_to_save[name] = stored[name]
            if not question.is_chosen("theirs", chosen):
                questions.append(question)
    return MergeResult(values_to_save, questions)


def _total_satang(text: str | None) -> int:
    """Return the sum in satang of the amounts in a field, which has one amount on each line."""
    return sum(parse_baht(line) or 0 for line in (text or "").splitlines())


def _reference_amount(text: str | None) -> int | None:
    """Return the stored amount with which a new one is compared.

    A tiny amount is ignored, because the page also saves the first digits of an unfinished number.
    """
    satang = _total_satang(text)
    return satang if satang >= MIN_PROJECT_SATANG else None
