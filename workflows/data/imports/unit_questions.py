"""Asks for the unit of a table that states none, if its publisher describes the unit ambiguously."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from saanphaen.workflows.data.imports.table import DataOptions
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorList
from saanphaen.workflows.imports.readers.pipeline.validation import NONE

_UNSTATED_UNIT_CHOICE: Final = re.compile(rf"(\d+/)?{NONE}")
"""Identifies the unit choice for a table's values that have no unit, after an optional table key."""


def with_unit_questions(indicators: IndicatorList, options: DataOptions) -> IndicatorList:
    """Add a question for each table whose values still lack a unit."""
    candidates = options.unit_candidates
    if options.unit or not candidates:
        return indicators
    sheets = {line.at.sheet for line in indicators.lines if not line.unit}
    questions = list(indicators.interpretation.questions)
    for choice in indicators.interpretation.choices:
        is_unstated = choice.aspect is Aspect.UNIT and _UNSTATED_UNIT_CHOICE.fullmatch(choice.subject)
        if is_unstated and choice.sheet in sheets and choice.origin is not ChoiceOrigin.USER:
            proposal = replace(choice, value=candidates[0], options=tuple(candidates))
            questions.append(
                InterpretationQuestion(choice=proposal, reason="unit_ambiguous", facts={"text": " / ".join(candidates)})
            )
    return replace(indicators, interpretation=replace(indicators.interpretation, questions=questions))
