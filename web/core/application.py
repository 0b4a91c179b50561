"""Flask and Jinja without two things that every request would pay for and none needs."""

from __future__ import annotations

from collections.abc import Callable, MutableMapping
from typing import Any

from flask import Flask
from flask.templating import Environment
from typing_extensions import override


class _Templates(Environment):
    @override
    def make_globals(self, d: MutableMapping[str, Any] | None) -> MutableMapping[str, Any]:
        """Let templates share one dictionary: a chain of two is walked name by name at each import of a macro."""
        return super().make_globals(d) if d else self.globals


class Application(Flask):
    """An application in which nothing is `async`."""

    jinja_environment = _Templates

    @override
    def ensure_sync(self, func: Callable[..., Any]) -> Callable[..., Any]:
        return func
