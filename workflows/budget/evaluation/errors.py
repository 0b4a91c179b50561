"""Errors that the evaluation commands raise."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class EvaluationChanged(DomainError):
    """Someone else changed the text, or removed what it is about."""

    code = "evaluation_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone else changed this entry in the meantime. Compare the texts and save again.")


class EvaluationConcluded(DomainError):
    """The evaluation must be reopened before it can change."""

    code = "evaluation_concluded"
    status = HTTPStatus.CONFLICT
    user_message = N_("The evaluation is concluded. Withdraw the conclusion to change it.")


class InvalidText(DomainError):
    """A text is missing or too long. The fact `field` names it."""

    code = "evaluation_text_invalid"
    user_message = N_("Enter a text of at most 5,000 characters.")
