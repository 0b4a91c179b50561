"""Errors that the evaluation commands raise."""

from __future__ import annotations

from workflows.core.errors import DomainError


class EvaluationChanged(DomainError):
    """Someone else changed the text, or removed what it is about."""

    code = "evaluation_changed"


class EvaluationConcluded(DomainError):
    """The evaluation must be reopened before it can change."""

    code = "evaluation_concluded"


class InvalidText(DomainError):
    """A text is missing or too long. The fact `field` names it."""

    code = "evaluation_text_invalid"
