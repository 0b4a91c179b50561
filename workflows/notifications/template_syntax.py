"""The names, placeholders and limits of message templates."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.errors import N_, DomainError

DIGEST: Final = "digest"
NEW_TASKS: Final = "new_tasks"
LANGUAGES: Final = ("th", "en")
MAX_SUBJECT_LENGTH: Final = 200
MAX_BODY_LENGTH: Final = 5_000
# The placeholders that may appear within a line.
INLINE_NAMES: Final = frozenset(
    {"person", "sentence", "task", "about", "unit", "due", "why", "count", "date", "account", "way_in", "until"}
)
# The placeholders that must have a line of the body to themselves.
BLOCK_NAMES: Final = frozenset({"facts", "messages", "link"})
PLACEHOLDER: Final = re.compile(r"\{\{\s*([^{}]*?)\s*\}\}")
BLOCK_LINE: Final = re.compile(r"\s*\{\{\s*(\w+)\s*\}\}\s*")


class InvalidTemplate(DomainError):
    """Expected a message template that can be filled in. The facts `field` and `why` say what to correct."""

    code = "invalid_template"
    user_message = N_("The message template is not valid. Check its length and placeholders.")


def check_template(subject: str, body: str) -> None:
    """Raise `InvalidTemplate` if a part is missing or too long, or a placeholder is unknown or misplaced."""
    if not subject.strip() or "\n" in subject.strip() or len(subject) > MAX_SUBJECT_LENGTH:
        raise InvalidTemplate(field="subject", why="subject_length")
    if not body.strip() or len(body) > MAX_BODY_LENGTH:
        raise InvalidTemplate(field="body", why="body_length")
    for field, text, allowed in (("subject", subject, INLINE_NAMES), ("body", body, INLINE_NAMES | BLOCK_NAMES)):
        for name in PLACEHOLDER.findall(text):
            if name not in allowed:
                raise InvalidTemplate(field=field, why="unknown_placeholder", name=name)
        rest = PLACEHOLDER.sub("", text)
        if "{{" in rest or "}}" in rest:
            raise InvalidTemplate(field=field, why="braces")
    for line in body.splitlines():
        if not BLOCK_LINE.fullmatch(line) and BLOCK_NAMES.intersection(PLACEHOLDER.findall(line)):
            raise InvalidTemplate(field="body", why="block_in_line")
