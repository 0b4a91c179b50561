"""Long lists and objects are checked in bulk, and give the same bytes and errors as short ones."""

import datetime as dt
from decimal import Decimal
from enum import StrEnum

import pytest

from saanphaen.engine import InvalidVariables, codec

Colour = StrEnum("Colour", ["RED"])
ITEMS = [
    *(None, True, "ก", 1, -(2**63), 2**63, 1.5, Decimal("1.50"), Decimal("1e308"), Colour.RED, dt.date(2026, 1, 1)),
    *((1, 2), [], {}, {"b": Decimal(1), "a": [2**64]}, {"$decimal": "1"}, {"$decimal": "1", "a": 1}, {Colour.RED: 1}),
]


@pytest.mark.parametrize("dumps", [codec.dumps, codec.dumps_canonical])
@pytest.mark.parametrize("item", ITEMS, ids=repr)
def test_a_long_value_is_written_and_read_as_a_short_one(item, dumps, monkeypatch):
    decimals = [Decimal(number) for number in range(100)]
    value = {"list": [*decimals, item], "object": {str(key): key for key in decimals} | {"last": item}}
    value["rows"] = [{"amount": amount} for amount in decimals] + [{"amount": item}]
    data = dumps(value)
    read = codec.loads(data)

    monkeypatch.setattr(codec, "_MIN_BULK_ITEMS", 1_000)

    assert data == dumps(value)
    assert repr(read) == repr(codec.loads(data))


@pytest.mark.parametrize("item", [float("nan"), Decimal("Infinity"), {1: 2}, {1}, "\ud800"], ids=ascii)
def test_a_long_list_is_refused_for_one_item(item):
    with pytest.raises(InvalidVariables):
        codec.dumps([*range(100), item])


def test_a_long_list_that_contains_itself_is_refused():
    items = []
    items.extend([items] * 100)

    with pytest.raises(InvalidVariables, match="levels of nesting"):
        codec.dumps(items)


def test_nested_lists_are_checked_in_bulk_only_once(monkeypatch):
    value, checks, check = [2**64], [], codec._needs_no_conversion
    for _level in range(20):
        value = [*range(100), value]
    monkeypatch.setattr(codec, "_needs_no_conversion", lambda *args: checks.append(1) or check(*args))

    assert codec.loads(codec.dumps(value)) == value
    assert len(checks) == 1
