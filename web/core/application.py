"""Flask and Jinja without what every process or request would pay for and none needs."""

from __future__ import annotations

from collections.abc import Callable, MutableMapping
from types import MethodType
from typing import Any

from flask import Flask
from flask.templating import Environment
from typing_extensions import override
from werkzeug.routing import Rule


class _Templates(Environment):
    @override
    def make_globals(self, d: MutableMapping[str, Any] | None) -> MutableMapping[str, Any]:
        """Let templates share one dictionary: a chain of two is walked name by name at each import of a macro."""
        return super().make_globals(d) if d else self.globals


class _Rule(Rule):
    @override
    def _compile_builder(self, append_unknown: bool = True) -> Callable[..., tuple[str, str]]:
        """Compile what writes an address when it is first used: of some 900 a process needs few."""
        name = "_build_unknown" if append_unknown else "_build"

        def build(rule: Rule, /, **values: Any) -> tuple[str, str]:
            made = Rule._compile_builder(rule, append_unknown)  # noqa: SLF001 - without it, Werkzeug would not ask here
            setattr(rule, name, MethodType(made, rule))
            return made(rule, **values)

        return build


class Application(Flask):
    """An application in which nothing is `async`."""

    jinja_environment = _Templates
    url_rule_class = _Rule

    @override
    def ensure_sync(self, func: Callable[..., Any]) -> Callable[..., Any]:
        return func
