"""The questions that the form for registering an approved plan asks about an uploaded spreadsheet.

The file reader asks when it cannot decide how to read something, such as the area or the period.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field

from flask import request

from saanphaen.web.core.text.areas import find_area
from saanphaen.web.core.text.imports.interpretation import choice_label, question_text, value_label
from saanphaen.workflows.imports.readers.interpretation.account import UNEXPLAINED_COLUMN
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice, split_key
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice, normalize


@dataclass(slots=True)
class ListQuestions:
    """The answers for one file. Their field names contain its hash, so that they never apply to another file."""

    kind: str
    sha256: str
    answers: dict[str, str] = field(default_factory=dict)
    question: InterpretationQuestion | None = None

    def name(self, key: str) -> str:
        """Return the name of the field for a choice."""
        return f"{self.kind}:{self.sha256[:12]}:{key}"

    def typed(self, name: str) -> str:
        """Return the text that was typed beside a question's options."""
        return "".join(request.form.getlist(name)[1:])

    def receive(self) -> None:
        """Read the answers in the form. An invalid one is dropped, so that its question is asked again."""
        prefix = self.name("")
        for name, values in request.form.lists():
            key = name.removeprefix(prefix)
            value = next(filter(None, map(str.strip, reversed(values))), "")
            if name.startswith(prefix) and value:
                with suppress(InvalidChoice):
                    area = find_area(value) if key.startswith(Aspect.AREA) else None
                    key, value = normalize(key, area or value)
                    self.answers[key] = value

    @property
    def text(self) -> str:
        """The wording of the open question."""
        return question_text(self.question, self.kind) if self.question else ""

    @property
    def options(self) -> dict[str, str]:
        """The labels of the answers that are offered."""
        if self.question is None:
            return {}
        choice = self.question.choice
        return {
            option: value_label(choice.aspect, option, self.kind)
            for option in choice.options or [choice.value]
            if option
        }

    @property
    def is_typed(self) -> bool:
        """Whether the user may type another answer."""
        choice = self.question.choice if self.question else None
        may_hold_year = self.question is not None and self.question.reason == UNEXPLAINED_COLUMN
        return choice is not None and (
            may_hold_year or not choice.options or choice.aspect in (Aspect.AREA, Aspect.PERIOD)
        )

    def describe(self, key: str) -> str:
        """Return an answer in words."""
        return answer_text(key, self.answers[key], self.kind)


def answer_text(key: str, value: str, kind: str) -> str:
    """Return a choice as `label: value`."""
    aspect, subject, sheet = split_key(key)
    label = choice_label(InterpretationChoice(aspect=aspect, subject=subject, sheet=sheet, value=value))
    return f"{label}: {value_label(aspect, value, kind)}"
