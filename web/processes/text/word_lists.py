"""Joins names with "and" or "or" in the reader's language."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from flask_babel import gettext as _


def all_of(names: Sequence[str]) -> str:
    """Return "A, B and C"."""
    return _joined(names, _("and"))


def every_role(names: Sequence[str]) -> str:
    """Return "A (2 people) and B" for the roles A, A and B."""
    counts = Counter(names).items()
    return all_of(
        [name if count == 1 else _("%(role)s (%(number)s people)", role=name, number=count) for name, count in counts]
    )


def any_of(names: Sequence[str]) -> str:
    """Return "A, B or C"."""
    return _joined(names, _("or"))


def _joined(names: Sequence[str], word: str) -> str:
    return f"{', '.join(names[:-1])} {word} {names[-1]}" if len(names) > 1 else "".join(names)
