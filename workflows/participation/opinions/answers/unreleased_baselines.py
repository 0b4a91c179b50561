"""Hides unreleased baselines in the changes that a consultation round's public report quotes.

A baseline is an indicator's starting value. It is unreleased if it comes from statistics that have not been published.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cached_property
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.participation.opinions.answers.changed_lines import BASELINE_LABEL, ChangedLine
from saanphaen.workflows.participation.opinions.answers.effect_status import current_edition
from saanphaen.workflows.participation.opinions.answers.effects import ConsultationDiff
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.content.baselines.public import without_unreleased_baselines
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.kinds import Indicator

UNRELEASED: Final = "[ยังไม่เผยแพร่]"
_BASELINE_IN_PROJECT_LINE: Final = re.compile(rf"(?<= · {BASELINE_LABEL} )\S+")


class UnreleasedBaselines:
    """The unreleased baselines of the editions that a report compares. These are read only if a line has a baseline."""

    def __init__(self, session: Session, round_: Round, edition: int | None) -> None:
        self._session = session
        self._round = round_
        self._edition = edition

    def hide_in(self, lines: Sequence[ChangedLine]) -> list[ChangedLine]:
        """Return the lines with a placeholder instead of each unreleased baseline."""
        return [
            ChangedLine(label, self._hide_in_text(label, was), self._hide_in_text(label, now))
            for label, was, now in lines
        ]

    def _hide_in_text(self, label: str, text: str) -> str:
        return (
            self._hide_number(text)
            if label == BASELINE_LABEL
            else _BASELINE_IN_PROJECT_LINE.sub(lambda match: self._hide_number(match[0]), text)
        )

    def _hide_number(self, text: str) -> str:
        return UNRELEASED if text and (self._hidden_numbers is None or text in self._hidden_numbers) else text

    @cached_property
    def _hidden_numbers(self) -> set[str] | None:
        """The numbers to hide, or None to hide all because an edition is damaged."""
        session = self._session
        published = ConsultationDiff(session, self._round)
        checked = ConsultationDiff(
            session, self._round, self._edition or current_edition(session, self._round.document)
        )
        try:
            contents = (published.old, published.new, checked.new)
        except SealBroken:
            return None
        numbers = set()
        for content in filter(None, contents):
            public = without_unreleased_baselines(session, content)
            for indicator in content.every(Indicator):
                if indicator.body.baseline and public.items[indicator.uid].body != indicator.body:
                    numbers.add(format_trimmed(indicator.body.baseline.value))
        return numbers
