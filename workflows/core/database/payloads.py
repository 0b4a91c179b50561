"""Stores dataclasses as JSON, for approval commands and background jobs."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal
from functools import cache
from typing import TYPE_CHECKING, TypeVar, get_type_hints

from saanphaen.engine import read_variables, write_variables

if TYPE_CHECKING:
    from cattrs import Converter

Payload = TypeVar("Payload")


def dump_payload(payload: object) -> str:
    """Return the fields of a dataclass as JSON that keeps dates and decimals exact."""
    return write_variables(_converter().unstructure(payload)).decode()


def load_payload(stored: str, payload_type: type[Payload]) -> Payload:
    """Rebuild a dataclass from its JSON."""
    return _converter().structure(read_variables(stored), payload_type)


@cache
def _converter() -> Converter:
    from cattrs import Converter
    from cattrs.cols import is_namedtuple

    converter = Converter(unstruct_collection_overrides={set: sorted, frozenset: sorted})
    for exact_type in (dt.date, dt.time, Decimal):
        converter.register_structure_hook(exact_type, lambda value, _type: value)  # the engine's codec has restored it
    # cattrs does not resolve the postponed annotations of named tuples. From Python 3.14, dumping one would fail too.
    converter.register_unstructure_hook_func(is_namedtuple, lambda values: tuple(map(converter.unstructure, values)))
    converter.register_structure_hook_func(
        is_namedtuple, lambda values, cls: cls(*map(converter.structure, values, get_type_hints(cls).values()))
    )
    return converter
