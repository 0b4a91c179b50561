"""A follow-up question while matching typed names to a plan's development issues.

If different names carry the same issue number, the user says whether they are one issue or separate (`CREATE_PREFIX`)
ones.
"""

from __future__ import annotations

from collections.abc import Mapping

from flask import render_template

from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.plans.content.editing.name_resolution import CREATE_PREFIX
from saanphaen.workflows.plans.content.editing.shared_numbers import labels_if_separate, shared_numbers
from saanphaen.workflows.plans.content.objects.unmatched_names import typed_names_in_plan_order


class NumberQuestion:
    """The questions that a submitted form raises, and the valid answers that it contains."""

    def __init__(self, space: Workspace, chosen: Mapping[str, str]) -> None:
        self._space = space
        self._chosen = chosen
        self._questions = shared_numbers(space.content, chosen)
        self.answers = {
            question.name.key: answer
            for question in self._questions
            if (answer := chosen.get(f"same-{question.name.key}", "")) in {CREATE_PREFIX, *question.others}
        }
        self.is_open = len(self.answers) < len(self._questions)

    def render(self, field_filter: str | None) -> str:
        """Return the page, which sends all earlier choices again."""
        content = self._space.content
        return render_template(
            "findings/shared_numbers.html",
            field_filter=field_filter,
            space=self._space,
            questions=self._questions,
            answers=self.answers,
            separate=CREATE_PREFIX,
            was_asked="asked" in self._chosen,
            choices={
                name.key: self._chosen[name.key]
                for name in typed_names_in_plan_order(content)
                if self._chosen.get(name.key)
            },
            issues=labels_if_separate(content, self._chosen),
        )
