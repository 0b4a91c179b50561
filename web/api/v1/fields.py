"""The field types, naming and paging that all schemas share."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterable, Sequence
from decimal import Decimal
from typing import Any, Final

import marshmallow
from marshmallow import fields, validate
from typing_extensions import override

from saanphaen.web.core.pagination import cursor_page

ID: Final = "[1-9][0-9]{0,17}"
Json = dict[str, Any]


class Schema(marshmallow.Schema):
    """Names its fields in camel case. It sends only declared fields, and refuses others."""

    @override
    def on_bind_field(self, field_name: str, field_obj: fields.Field[Any]) -> None:
        field_obj.data_key = re.sub(r"_(.)", lambda match: match[1].upper(), field_name)


class _Patterned(fields.Field[Any]):
    """A value that is sent as a string that must match a pattern."""

    pattern: str
    example: str

    def __init__(self, *, metadata: Json, **options: Any) -> None:
        super().__init__(metadata={"type": "string", "pattern": f"^{self.pattern}$", **metadata}, **options)

    def checked(self, value: object) -> str:
        if not isinstance(value, str) or not re.fullmatch(self.pattern, value):
            raise marshmallow.ValidationError(f'Expected a string such as "{self.example}".')
        return value


class Id(_Patterned):
    """An id, as a string because JavaScript rounds large numbers."""

    pattern = ID
    example = "42"

    @override
    def _serialize(self, value: Any, *_args: Any, **_options: Any) -> str | None:
        return None if value is None else str(value)

    @override
    def _deserialize(self, value: Any, *_args: Any, **_options: Any) -> int:
        return int(self.checked(value))


class Number(_Patterned):
    """An exact decimal number."""

    pattern = r"-?[0-9]{1,20}(\.[0-9]{1,30})?"
    example = "1234.5"

    @override
    def _serialize(self, value: Any, *_args: Any, **_options: Any) -> str | None:
        return None if value is None else f"{value:f}"

    @override
    def _deserialize(self, value: Any, *_args: Any, **_options: Any) -> Decimal:
        return Decimal(self.checked(value))


class Moment(fields.DateTime):
    """A time in UTC that ends in Z."""

    @override
    def _serialize(self, value: Any, *_args: Any, **_options: Any) -> str | None:
        return None if value is None else value.astimezone(dt.UTC).isoformat().replace("+00:00", "Z")


def field(kind: Any = fields.String, about: str = "", *, required: bool = True, **options: Any) -> Any:
    """Declare a field of a type, or a nested schema, with its description."""
    options |= {"required": required, "metadata": {"description": about} if about else {}}
    return fields.Nested(kind, **options) if issubclass(kind, Schema) else kind(**options)


def nullable(kind: Any = fields.String, about: str = "", **options: Any) -> Any:
    """Declare a field that is always sent, and is null where the value is unknown."""
    return field(kind, about, allow_none=True, **options)


def text(about: str = "", **options: Any) -> Any:
    """Declare a string."""
    return field(fields.String, about, **options)


def optional_text(about: str, max_length: int = 200, **options: Any) -> Any:
    """Declare a string that a client may send."""
    without_nul = validate.Regexp(r"^[^\x00]*$", error="Remove the NUL character.")
    return text(about, required=False, validate=[validate.Length(max=max_length), without_nul], **options)


def choice(codes: Iterable[str], about: str = "", **options: Any) -> Any:
    """Declare a string that must be one of the given codes."""
    return text(about, validate=validate.OneOf([str(code) for code in codes]), **options)


class Paging(Schema):
    """The parameters of every list."""

    limit = field(fields.Integer, "Items per page.", required=False, load_default=50, validate=validate.Range(1, 200))
    after = field(Id, "The `next` of the previous page.", required=False)


def page_schema(item: type[Schema]) -> type[marshmallow.Schema]:
    """Return the schema of a list."""
    declared = {"items": field(item, many=True), "next": nullable(Id, "Null on the last page.")}
    return Schema.from_dict(declared, name=f"{item.__name__}Page")


def page_by_id(session: Any, statement: Any, column: Any, query: Json) -> Json:
    """Return a page of a query's rows in the order of their ids."""
    limit = query["limit"]
    records = session.scalars(statement.where(column > query.get("after", 0)).order_by(column).limit(limit + 1)).all()
    items, pagination = cursor_page("after", records, limit, lambda row: row.id)
    return {"items": items, "next": pagination.next}


def offset(query: Json) -> int:
    """Return how many items a list that pages by position skips, within the databases' range."""
    return int(min(query.get("after", 0), 2**30))


def page_by_position(remaining_items: Sequence[object], query: Json) -> Json:
    """Return a page of the items that follow `offset`."""
    limit = query["limit"]
    return {"items": remaining_items[:limit], "next": offset(query) + limit if len(remaining_items) > limit else None}


class WithExtraFields:
    """An object with further attributes, for a schema to read."""

    def __init__(self, base: object, **more: object) -> None:
        self.__dict__.update(more, _base=base)

    def __getattr__(self, name: str) -> object:
        return getattr(self._base, name)
