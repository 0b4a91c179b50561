"""Refuses the callbacks that the engine would have to await.

The engine is synchronous. If it called an async permission check and dropped the coroutine, the check would never run
and would allow everything. Every function or port that a program gives to the engine therefore passes through here.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any, ParamSpec, TypeVar, cast

from typing_extensions import override

from saanphaen.engine.errors import AsyncCallback

P = ParamSpec("P")
T = TypeVar("T")


def synchronous(name: str, callback: Callable[P, T]) -> Callable[P, T]:
    """Return a function that calls `callback`, and raises `AsyncCallback` if the result would have to be awaited.

    Raises:
        AsyncCallback: The callback is declared as async.
    """
    if _is_async(callback):
        raise _refusal(name, "is async")
    return _checking_result(name, callback)


def synchronous_or_none(name: str, callback: Callable[P, T] | None) -> Callable[P, T] | None:
    """Apply `synchronous` to an optional callback."""
    return None if callback is None else synchronous(name, callback)


def synchronous_port(name: str, port: T, methods: Iterable[str]) -> T:
    """Return a stand-in for an object, in which those of the named methods that it has are `synchronous`."""
    if port is None:
        return port
    present = [method for method in methods if hasattr(port, method)]
    members = {method: staticmethod(_synchronous_method(name, port, method)) for method in present}
    # The stand-in has a class of its own, so that it is callable, or fits a protocol, exactly if the port does.
    stand_in = type(type(port).__name__, (), {**members, "__getattr__": staticmethod(partial(getattr, port))})
    return cast("T", stand_in())


class SynchronousFunctions(Mapping[str, Callable[P, T]]):
    """A live view of a mapping of callbacks, each of which is `synchronous`."""

    def __init__(self, name: str, functions: Mapping[str, Callable[P, T]]) -> None:
        self._name = name
        self._functions = functions
        for key, function in functions.items():
            synchronous(f"{name}[{key!r}]", function)

    @override
    def __getitem__(self, key: str) -> Callable[P, T]:
        return _checking_result(f"{self._name}[{key!r}]", self._functions[key])

    @override
    def __contains__(self, key: object) -> bool:
        return key in self._functions

    @override
    def __iter__(self) -> Iterator[str]:
        return iter(self._functions)

    @override
    def __len__(self) -> int:
        return len(self._functions)


def _synchronous_method(name: str, port: Any, method: str) -> Callable[..., object]:
    if method == "__call__":
        return synchronous(name, port)
    synchronous(f"{name}.{method}", getattr(port, method))

    def call_current(*args: object, **kwargs: object) -> object:  # A test may replace the method later.
        return getattr(port, method)(*args, **kwargs)

    return _checking_result(f"{name}.{method}", call_current)


def _checking_result(name: str, callback: Callable[P, T]) -> Callable[P, T]:
    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        result = callback(*args, **kwargs)
        if result is not None and (inspect.isawaitable(result) or inspect.isasyncgen(result)):
            if inspect.iscoroutine(result):
                result.close()  # Otherwise Python would also warn that it was never awaited.
            raise _refusal(name, "returned something to await")
        return result

    return call


def _is_async(callback: object) -> bool:
    while isinstance(callback, partial):
        callback = callback.func
    functions = (callback, inspect.getattr_static(type(callback), "__call__", None))
    return any(inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function) for function in functions)


def _refusal(name: str, fault: str) -> AsyncCallback:
    return AsyncCallback(
        f"Expected a plain function for `{name}`, but it {fault}. The engine awaits nothing, so write it with `def` "
        "and run any async code through `asyncio.run`.",
        callback=name,
    )
