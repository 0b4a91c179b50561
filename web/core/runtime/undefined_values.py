"""Decides what happens when a template reads a name, key or attribute that does not exist.

Tests fail, because such a value is usually a mistake that hides part of a page. An installation logs the place and
renders the page, because a page with a gap is more useful than an error page.
"""

from __future__ import annotations

import inspect
import os
from collections.abc import Iterator
from functools import cache
from typing import Any, Final

from jinja2 import StrictUndefined, Undefined
from typing_extensions import override

from saanphaen.web.core.runtime.logs import log

STRICT_TEMPLATES_VARIABLE: Final = "TESTS_STRICT_TEMPLATES"


class LoggedUndefined(Undefined):
    """Is empty and false like Jinja's default, and logs each use that `StrictUndefined` refuses."""

    __slots__ = ()

    @override
    def __bool__(self) -> bool:
        _log_use()
        return super().__bool__()

    @override
    def __str__(self) -> str:
        _log_use()
        return super().__str__()

    @override
    def __iter__(self) -> Iterator[Any]:
        _log_use()
        return super().__iter__()

    @override
    def __len__(self) -> int:
        _log_use()
        return super().__len__()

    @override
    def __eq__(self, other: object) -> bool:
        _log_use()
        return super().__eq__(other)

    @override
    def __hash__(self) -> int:
        _log_use()
        return super().__hash__()


def undefined_class() -> type[Undefined]:
    """Return the class of missing values. Tests set the variable for themselves and the programs that they start."""
    return StrictUndefined if os.environ.get(STRICT_TEMPLATES_VARIABLE) else LoggedUndefined


def _log_use() -> None:
    """Log the innermost template line that is running. The missing key is left out, because users may have typed it."""
    frame = inspect.currentframe()
    while frame is not None:
        if template := frame.f_globals.get("__jinja_template__"):
            _log_once(template.name, template.get_corresponding_lineno(frame.f_lineno))
            return
        frame = frame.f_back


@cache
def _log_once(template: str, line: int) -> None:
    log.warning("template_value_undefined", template=template, line=line)
