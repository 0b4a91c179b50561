"""Parts of a form that nobody fills in. Their values can be read before the form is validated."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from flask import request
from typing_extensions import override

from web.core.record_forms.field_set import FieldSet, FormField, Value
from web.core.record_forms.versions import VERSION_PREFIX


class Hidden(FormField[Value | None]):
    """A hidden input. It shows the form's initial value, and after a refusal the value that was sent.

    It is None if it is missing or `convert` refuses it.
    """

    control_type = None

    def __init__(self, convert: Callable[[str], Value], *, name: str = "") -> None:
        super().__init__("", required=False, name=name, stored=False)
        self.convert = convert

    @override
    def read(self, fields: FieldSet) -> Value | None:
        return request.form.get(self.name or self.key, type=self.convert)


class LegacyRevision(FormField[int | None]):
    """The record's revision, which an older client sends instead of the versions of the fields.

    It is None for a request with such versions, and `missing` for a request with neither.
    """

    control_type = None

    def __init__(self, *, name: str = "", missing: int | None = 0) -> None:
        super().__init__("", required=False, name=name, stored=False)
        self.missing = missing

    @override
    def read(self, fields: FieldSet) -> int | None:
        revision = request.form.get(self.name or self.key, type=int)
        return self.missing if revision is None and not _has_versions() else revision


class LegacyVersion(FormField[str | None]):
    """Like `LegacyRevision`, for a version that is a text. It is empty for a request without any version."""

    control_type = None

    def __init__(self, *, name: str = "") -> None:
        super().__init__("", required=False, name=name, stored=False)

    @override
    def read(self, fields: FieldSet) -> str | None:
        return request.form.get(self.name or self.key, None if _has_versions() else "")


class RowId(FormField[Any]):
    """Identifies the stored row that a row of a `Rows` field edits. It is None in a new row."""

    control_type = None

    def __init__(self) -> None:
        super().__init__("", required=False)


def _has_versions() -> bool:
    return any(name.startswith(VERSION_PREFIX) for name in request.form)
