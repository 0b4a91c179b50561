"""Gets each answer of `saanphaen init` from a command-line flag, a prompt or a default."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TypeVar

import click

Value = TypeVar("Value")


class Interview:
    """The source of the operator's answers. Prompts go to standard error, so that they do not mix with results."""

    def __init__(self, flag_values: Mapping[str, str | None], *, may_prompt: bool) -> None:
        self._flag_values = flag_values
        self.may_prompt = may_prompt

    def flag_value(self, flag: str) -> str | None:
        """Return the value of a flag, or None if it was not given."""
        return self._flag_values.get(flag.replace("-", "_"))

    def answer(
        self, flag: str, question: str, explanation: str, *, default: str, read: Callable[[str], Value]
    ) -> Value:
        """Return the answer to a question.

        Args:
            flag: The flag that answers the question, without `--`.
            question: The short text of the prompt.
            explanation: The text above the prompt, which describes the purpose and the possible answers.
            default: The answer to use if the operator gives none.
            read: Parses an answer, or raises a `ValueError` that says what was expected.

        Raises:
            BadParameter: The flag's value is invalid.
        """
        flag_text = self.flag_value(flag)
        if flag_text is not None or not self.may_prompt:
            try:
                return read(default if flag_text is None else flag_text)
            except ValueError as error:
                raise click.BadParameter(str(error), param_hint=f"--{flag}") from error

        def parse_input(text: str) -> Value:
            try:
                return read(text)
            except ValueError as error:
                raise click.UsageError(str(error)) from error

        click.echo(f"\n{explanation}", err=True)
        answer: Value = click.prompt(
            question, default=default, show_default=bool(default), value_proc=parse_input, err=True
        )
        return answer

    def secret(self, question: str) -> str:
        """Prompt for a secret without showing the input."""
        answer: str = click.prompt(question, default="", show_default=False, hide_input=True, err=True)
        return answer
