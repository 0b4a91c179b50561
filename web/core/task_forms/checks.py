"""Conditions under which a form rejects an answer or asks the user to confirm it."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number

SURE: Final = "sure"
"""The name of the input with which the user confirms the questioned answers."""
CONFIRMED_BEFORE: Final = "sure_before"
"""The name of the input that preserves a confirmation when the form is shown again for another reason."""
QUESTIONS: Final = "questions_of_the_records"
"""The variable through which a package adds warnings from its records to any version of a form. See `field_warning`."""
Evaluate = Callable[[str, Mapping[str, object]], object]
RenderText = Callable[[str, Mapping[str, object]], str]
"""Fills in the expressions of a text."""


@dataclass(frozen=True, slots=True)
class Check:
    """A condition over all answers.

    If it is true, the answer is rejected or needs confirmation, with the message.
    """

    when: str  # FEEL
    message: str
    refuses: bool = False


@dataclass(frozen=True, slots=True)
class AnswerIssue:
    """A problem that rejects an answer (`refuses`) or requires the user to confirm it."""

    message: str
    refuses: bool
    fingerprint: str  # A hash that includes the answer, so that a changed answer must be confirmed again.
    nearest: dt.date | None = None  # The nearest allowed day.
    asks_at_field: bool = False  # The user ticks a box on the form, because a confirmation page is easy to click past.


def read_checks(raw_checks: object) -> tuple[Check, ...]:
    """Parse the conditions of a field, skipping invalid entries."""
    rows = raw_checks if isinstance(raw_checks, list) else []
    return tuple(
        Check(str(row["when"]).removeprefix("="), str(row.get("say") or ""), refuses=row.get("refuse") is True)
        for row in rows
        if isinstance(row, Mapping) and row.get("when")
    )


def find_first_issue(
    checks: Sequence[Check],
    node_id: str,
    value: object,
    scope: Mapping[str, object],
    *,
    evaluate: Evaluate,
    render_text: RenderText,
) -> AnswerIssue | None:
    """Return the issue for the first true condition. A condition that cannot be evaluated counts as false."""
    for check in checks:
        if evaluate(check.when, scope) is True:
            return create_issue(node_id, value, render_text(check.message, scope), refuses=check.refuses)
    return None


def field_warning(key: str, message: str, **when: str) -> dict[str, object]:
    """Return a warning for the field `key` that applies if the answers equal `when`, in Thai or Arabic digits."""
    return {"key": key, "say": message, "when": when}


def warnings_for_field(key: str, node_id: str, scope: Mapping[str, object]) -> Iterator[AnswerIssue]:
    """Yield the warnings in the `QUESTIONS` variable that apply to a field."""
    for warning in rows(scope.get(QUESTIONS)):
        when = mapping(warning.get("when"))
        # `meeting_number` normalises an answer such as ๑/๒๕๗๐ to 1/2570, and leaves other text unchanged.
        if warning.get("key") == key and all(meeting_number(text(scope, name)) == when[name] for name in when):
            yield create_issue(node_id, None, text(warning, "say"), refuses=False)


def create_issue(node_id: str, value: object, message: str, *, refuses: bool) -> AnswerIssue:
    """Create an issue whose fingerprint identifies the field, the answer and the message."""
    identity = f"{node_id}\n{value!r}\n{message}".encode()
    return AnswerIssue(message, refuses, hashlib.sha256(identity).hexdigest()[:12])


def read_confirmed_fingerprints(typed: Mapping[str, Sequence[str]]) -> frozenset[str]:
    """Return the fingerprints of the answers that the user has confirmed."""
    return frozenset(
        fingerprint
        for name in (SURE, CONFIRMED_BEFORE)
        for texts in typed.get(name, ())
        for fingerprint in texts.split()
    )


def fingerprints_to_confirm(issues: Iterable[AnswerIssue], confirmed_fingerprints: Collection[str]) -> str:
    """Return the value that confirms all questioned answers, or "" if all are already confirmed."""
    fingerprints = [issue.fingerprint for issue in issues if not issue.refuses]
    return " ".join(fingerprints) if set(fingerprints) - set(confirmed_fingerprints) else ""
