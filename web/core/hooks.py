"""Lets an area call a function of a higher area, which it may not import."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Generic, ParamSpec, TypeVar

from flask import Flask, current_app

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")


@dataclass(frozen=True, slots=True)
class Provider:
    """The function behind a hook."""

    name: str
    function: Callable[..., object]

    def install(self, app: Flask) -> None:
        """Make the hook call this function in an application."""
        app.extensions[self.name] = self.function


class Hook(Generic[Arguments, Result]):
    """A function that a lower area calls and exactly one higher area provides, under `provides` in its declaration."""

    def __init__(self, name: str) -> None:
        self._name = f"saanphaen.hooks.{name}"

    def provided_by(self, function: Callable[Arguments, Result]) -> Provider:
        """Return the entry for a declaration. The type checker compares the function with the hook's signature."""
        return Provider(self._name, function)

    def __call__(self, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        """Call the function that the current application has for this hook."""
        function: Callable[Arguments, Result] = current_app.extensions[self._name]
        return function(*args, **kwargs)
