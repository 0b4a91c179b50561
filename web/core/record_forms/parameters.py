"""Parts of a form that nobody fills in. Their values can be read before the form is validated."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from flask import request
from typing_extensions import override

from saanphaen.web.core.record_forms.field_set import FieldSet, FormField, Value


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


class RowId(FormField[Any]):
    """Identifies the stored row that a row of a `Rows` field edits. It is None in a new row."""

    control_type = None

    def __init__(self) -> None:
        super().__init__("", required=False)
