"""The only exceptions that the FEEL package raises."""

from __future__ import annotations

from typing_extensions import override


class FeelError(Exception):
    """A FEEL expression is invalid or exceeds a limit. Operations that DMN defines as null do not raise this."""

    def __init__(self, message: str) -> None:
        self.message: str = message
        super().__init__(message)


class FeelSyntaxError(FeelError):
    """The text is not valid FEEL; `position` counts characters from 1."""

    def __init__(self, message: str, position: int) -> None:
        super().__init__(message)
        self.position = position

    @override
    def __str__(self) -> str:
        return f"{self.message} (at position {self.position})"


class LimitReached(FeelError):
    """An expression does more, or makes more, than an expression may."""


class AssertionFailed(FeelError):
    """An `assert` in the expression does not hold."""
