"""Merges an edit with what somebody else has changed since the editor saw the record."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import ClassVar, TypeAlias

from saanphaen.workflows.core.errors import CHANGED_MEANWHILE, DomainError

ChangedBy: TypeAlias = Callable[[str], str | None]
"""Returns who last changed a field."""


class ChangedMeanwhile(DomainError):
    """Expected the values that the form showed, but somebody else has changed them.

    Someone else changed the same record after the form was opened.
    """

    code: ClassVar[str] = "changed_meanwhile"
    user_message = CHANGED_MEANWHILE

    def __init__(
        self, changed_by_others: Mapping[str, object], changed_by: ChangedBy, edited: frozenset[str] = frozenset()
    ) -> None:
        super().__init__(fields=sorted(edited & changed_by_others.keys()))
        self.changed_values = changed_by_others
        self.authors = {field: changed_by(field) for field in changed_by_others}
        self.edited = edited


def edited_fields(
    typed: Mapping[str, object], present: Mapping[str, object], shown: Mapping[str, str], changed_by: ChangedBy
) -> frozenset[str]:
    """Return the fields that the editor changed. All other fields keep their present values.

    Raises:
        ChangedMeanwhile: Somebody else has given one of these fields a different value.
    """
    edited = frozenset(
        key for key in present if comparable_text(typed.get(key)) != shown.get(key, comparable_text(present[key]))
    )
    changed_by_others = _changed_since(present, shown)
    if any(
        comparable_text(typed.get(key)) != comparable_text(changed_by_others[key])
        for key in edited & changed_by_others.keys()
    ):
        raise ChangedMeanwhile(changed_by_others, changed_by, edited)
    return edited


def ensure_values_unchanged(present: Mapping[str, object], shown: Mapping[str, str], changed_by: ChangedBy) -> None:
    """Raise `ChangedMeanwhile` if any value differs from the one that was shown."""
    if changed_by_others := _changed_since(present, shown):
        raise ChangedMeanwhile(changed_by_others, changed_by)


def comparable_text(value: object) -> str:
    """Return a value in the form in which shown values are stored and compared."""
    return "" if value is None or value is False else " ".join(str(value).split())


def _changed_since(present: Mapping[str, object], shown: Mapping[str, str]) -> dict[str, object]:
    return {
        key: value for key, value in present.items() if shown.get(key, comparable_text(value)) != comparable_text(value)
    }
