"""Takes each answer from the flags, else asks for it with what is usual, else takes that; what is no answer is told."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TypeVar

import click

Value = TypeVar("Value")


class Interview:
    """One conversation; questions go to standard error, so that results stay alone."""

    def __init__(self, given: Mapping[str, str | None], *, asks: bool) -> None:
        self._given = given
        self.asks = asks

    def given(self, flag: str) -> str | None:
        """Return what a flag says; None where it was not given."""
        return self._given.get(flag.replace("-", "_"))

    def answer(self, flag: str, question: str, why: str, *, usual: str, read: Callable[[str], Value]) -> Value:
        """Return the answer to a question.

        Args:
            flag: Which flag answers it, without `--`.
            question: A few words.
            why: What it is for, and which answers there are.
            usual: What counts where nobody says anything.
            read: Makes a value of it; a `ValueError` says what was expected.

        Raises:
            BadParameter: The flag holds no answer.
        """
        given = self.given(flag)
        if given is not None or not self.asks:
            try:
                return read(usual if given is None else given)
            except ValueError as error:
                raise click.BadParameter(str(error), param_hint=f"--{flag}") from error

        def value_of(text: str) -> Value:
            try:
                return read(text)
            except ValueError as error:
                raise click.UsageError(str(error)) from error

        click.echo(f"\n{why}", err=True)
        found: Value = click.prompt(question, default=usual, show_default=bool(usual), value_proc=value_of, err=True)
        return found

    def secret(self, question: str) -> str:
        """Ask for something that nobody shall see."""
        found: str = click.prompt(question, default="", show_default=False, hide_input=True, err=True)
        return found
