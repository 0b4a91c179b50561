"""Limits the size, the content and the rate of requests."""

from __future__ import annotations

import json
import re
import threading
from collections import Counter
from decimal import Decimal
from typing import Any, Final, NoReturn

from flask import Flask, abort, current_app, request

from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.core.composition import composition
from saanphaen.web.core.http.request_limits import MAX_ORDINARY_BYTES

MAX_BODY: Final = MAX_ORDINARY_BYTES  # the server discards a longer body that comes without a session cookie
MAX_DEPTH: Final = 64
MAX_EXPONENT: Final = 308  # that of a double; writing out 1e999999999 would take a gigabyte
_RATES: Final = "saanphaen_rates"
_UNSTORABLE: Final = re.compile(r"[\x00\ud800-\udfff]")


class _RequestCounter:
    """Counts this server process's requests in the current minute."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._minute = 0
        self._counts: Counter[str] = Counter()

    def count(self, client: str, minute: int) -> int:
        with self._lock:
            if minute != self._minute:
                self._minute = minute
                self._counts = Counter()
            self._counts[client] += 1
            return self._counts[client]


def install_limits(app: Flask) -> None:
    """Refuse oversized requests before anything reads them."""
    app.config.update(MAX_CONTENT_LENGTH=MAX_BODY, MAX_FORM_MEMORY_SIZE=MAX_BODY)
    app.extensions[_RATES] = _RequestCounter()
    app.before_request(_check_request)


def count_request(client: str, limit: int) -> None:
    """Count a request, and refuse it if the client has exceeded `limit` in this minute."""
    minute, second = divmod(int(composition().engine.clock.now().timestamp()), 60)
    if current_app.extensions[_RATES].count(client, minute) > limit:
        detail = f"The limit is {limit} requests a minute. Try again in {60 - second} seconds."
        raise ApiProblem(429, "rate_limited", detail, "RESOURCE_EXHAUSTED", {"Retry-After": str(60 - second)})


def json_body() -> dict[str, Any]:
    """Return the request's JSON object, with fractions as decimals. A missing body is an empty object."""
    data = request.get_data()
    try:
        body = json.loads(data, parse_float=Decimal, parse_constant=_refuse_constant) if data.strip() else {}
    except (json.JSONDecodeError, UnicodeError) as error:
        _refuse(f"The body is not valid JSON in UTF-8: {error}.")
    except (ValueError, ArithmeticError):
        _refuse("A number in the body is too large.")
    except RecursionError:
        _refuse(f"The body may be nested at most {MAX_DEPTH} levels deep.")
    if not isinstance(body, dict):
        _refuse("The body must be a JSON object.")
    _check_value(body, 1)
    return body


def _check_request() -> None:
    if (request.content_length or 0) > MAX_BODY:
        abort(413)
    if "\0" in request.path or b"%00" in request.query_string:
        _refuse("The URL must not contain a NUL character.")


def _check_value(value: object, depth: int) -> None:
    if isinstance(value, str) and _UNSTORABLE.search(value):
        _refuse("Text must not contain a NUL character or half of a surrogate pair.")
    if isinstance(value, Decimal) and abs(value.adjusted()) > MAX_EXPONENT:
        _refuse(f"A number's exponent must be between -{MAX_EXPONENT} and {MAX_EXPONENT}.")
    if isinstance(value, dict | list):
        if depth > MAX_DEPTH:
            _refuse(f"The body may be nested at most {MAX_DEPTH} levels deep.")
        children = (*value, *value.values()) if isinstance(value, dict) else value
        for child in children:
            _check_value(child, depth + 1)


def _refuse_constant(name: str) -> NoReturn:
    _refuse(f"{name} is not a JSON value. Send a number or null.")


def _refuse(detail: str) -> NoReturn:
    raise ApiProblem(400, "invalid_argument", detail)
