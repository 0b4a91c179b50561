"""Writes plain JSON: numbers stay exact, UTC times end in `Z`, and other FEEL values become their ISO text."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from decimal import Decimal
from http import HTTPStatus
from typing import Final

import orjson
from flask import Response

from saanphaen.engine import as_json
from saanphaen.workflows.core.numbers import format_plain

_MAX_PLAIN_EXPONENT: Final = 30  # Beyond it, writing out the zeros would multiply the size of an answer.


def json_text(value: object) -> str:
    """Return a value as JSON."""
    return orjson.dumps(_to_serializable(value), option=orjson.OPT_UTC_Z).decode()


def json_response(value: object) -> Response:
    """Answer with a JSON body."""
    return Response(json_text(value), mimetype="application/json")


def no_content() -> Response:
    """Answer a command that has no result."""
    response = Response(status=HTTPStatus.NO_CONTENT)
    del response.headers["Content-Type"]
    return response


def milliseconds(moment: dt.datetime) -> int:
    """Return a time as milliseconds since 1970."""
    return round(moment.timestamp() * 1000)


def _to_serializable(value: object) -> object:
    if value is None or isinstance(value, str | bool | float | dt.date):
        return value
    if isinstance(value, Decimal) and abs(value.adjusted()) > _MAX_PLAIN_EXPONENT:
        return orjson.Fragment(str(value))
    if isinstance(value, int | Decimal):
        return orjson.Fragment(format_plain(value))
    if isinstance(value, Mapping):
        return {name: _to_serializable(item) for name, item in value.items()}
    if isinstance(value, list | tuple):
        return [_to_serializable(item) for item in value]
    return as_json(value)
