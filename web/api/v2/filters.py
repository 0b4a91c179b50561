"""Converts the `filter` of a search to the engine's conditions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, TypeVar

from saanphaen.engine import Condition
from saanphaen.web.api.v2.aliases import from_api_id
from saanphaen.web.api.v2.bodies import JsonBody, invalid
from saanphaen.web.api.v2.keys import KeyKind, find_id
from saanphaen.web.api.v2.visibility import unit_code

T = TypeVar("T")
_MAX_VALUES: Final = 200
_OPERATORS: Final = {
    "$eq": "in",
    "$in": "in",
    "$neq": "not in",
    "$notIn": "not in",
    "$gt": ">",
    "$gte": ">=",
    "$lt": "<",
    "$lte": "<=",
}
EQUALITY: Final = ("$eq", "$in")
_MEMBERSHIP: Final = (*EQUALITY, "$neq", "$notIn", "$exists")
_RANGES: Final = (*_OPERATORS, "$exists")


@dataclass(frozen=True, slots=True)
class SearchableField:
    """A field that clients can filter by, with its `name` in the engine."""

    name: str
    # Returns the engine's values for a client's value, or raises `ValueError`.
    to_stored_values: Callable[[object], Sequence[object]]
    operators: tuple[str, ...] = _MEMBERSHIP
    sortable: bool = True
    known_values: Sequence[str] = ()  #: If set, `UNKNOWN` stands for all stored values but these.
    matches: Callable[[object], bool] | None = None  #: Set for a field that is not stored. See `constant`.


def text(name: str, convert: Callable[[str], str] = str) -> SearchableField:
    """Describe a string."""
    return SearchableField(name, lambda value: [convert(_require_type(value, str, "a string"))])


def member(name: str) -> SearchableField:
    """Describe a list of strings, which matches if it contains the value."""
    return SearchableField(name, text(name).to_stored_values, EQUALITY, sortable=False)


def number(name: str) -> SearchableField:
    """Describe a whole number."""
    return SearchableField(name, lambda value: [_require_type(value, int, "a whole number")], _RANGES)


def flag(name: str) -> SearchableField:
    """Describe a boolean."""
    return SearchableField(name, lambda value: [_require_type(value, bool, "true or false")], EQUALITY)


def only_if(name: str) -> SearchableField:
    """Describe a switch: true selects the records with this flag, and false selects all."""
    return SearchableField(
        name, lambda value: [True, _require_type(value, bool, "true or false")], EQUALITY, sortable=False
    )


def time(name: str) -> SearchableField:
    """Describe a date with a time."""
    return SearchableField(name, _parse_time, _RANGES)


def key(name: str, kind: KeyKind) -> SearchableField:
    """Describe a key. A key of another kind matches nothing."""
    return SearchableField(name, lambda value: [find_id(kind, value) or 0])


def choice(name: str, labels: Mapping[str, str], unused: Sequence[str] = ()) -> SearchableField:
    """Describe an enumeration. `labels` maps stored values to API values, and `unused` API values match nothing."""

    def stored(value: object) -> list[str]:
        if value not in (*labels.values(), *unused):
            raise ValueError(f"one of {', '.join(dict.fromkeys(labels.values()))}")
        return [stored_value for stored_value, label in labels.items() if label == value]

    return SearchableField(name, stored)


def constant(field: SearchableField, matches: Callable[[object], bool]) -> SearchableField:
    """Describe a field that has the same value in all records.

    `matches` receives a filter's value, which may be None, and returns whether the records have that value.
    """
    return replace(field, name="id", matches=matches)


ELEMENT_KEY: Final = key("element_instance_id", KeyKind.ELEMENT)
PROCESS_FIELDS: Final = {
    "processInstanceKey": key("instance_id", KeyKind.INSTANCE),
    "processDefinitionKey": key("definition_id", KeyKind.DEFINITION),
    "processDefinitionId": text("process_id", from_api_id),
    "businessId": text("business_key"),
    "tenantId": text("tenant", unit_code),
}


def read_filter(body: JsonBody, fields: Mapping[str, SearchableField]) -> Iterator[Condition]:
    """Yield the conditions of a search request."""
    for name, criterion in body.part("filter", *fields).fields.items():
        field = fields[name]
        comparisons = JsonBody(
            criterion if isinstance(criterion, dict) else {"$eq": criterion}, field.operators, f"filter.{name}"
        )
        for operator, operand in comparisons.fields.items():
            if operator == "$exists":
                yield _condition(field, [None], "not in" if comparisons.flag(operator) else "in")
                continue
            values = comparisons.array(operator, _MAX_VALUES) if operator in ("$in", "$notIn") else [operand]
            if not values:
                continue  # Camunda ignores an empty list, and its Java client sends two beside each filter.
            try:
                stored = [stored_value for value in values for stored_value in field.to_stored_values(value)]
            except ValueError as error:
                raise invalid(f"`filter.{name}` must be {error}.") from error
            engine_operator = _OPERATORS[operator]
            if field.known_values and "UNKNOWN" in values:
                stored = [stored_value for stored_value in field.known_values if stored_value not in stored]
                engine_operator = "not in" if engine_operator == "in" else "in"
            yield _condition(field, stored, engine_operator)


def _condition(field: SearchableField, values: Sequence[object], operator: str) -> Condition:
    """Build a condition. For a constant field, it selects either all records or none."""
    if field.matches is None:
        return Condition(field.name, values, operator)
    selects_all = any(map(field.matches, values)) != (operator == "not in")
    return Condition(field.name, [], "not in" if selects_all else "in")


def _require_type(value: object, kind: type[T], expected: str) -> T:
    if type(value) is not kind:
        raise ValueError(expected)
    return value


def _parse_time(value: object) -> list[dt.datetime]:
    expected = "a time with a zone, such as 2027-01-31T09:00:00Z"
    try:
        moment = dt.datetime.fromisoformat(_require_type(value, str, expected))
    except ValueError as error:
        raise ValueError(expected) from error
    if moment.tzinfo is None:
        raise ValueError(expected)
    return [moment]
