"""The built-in FEEL functions: those in DMN 1.5 (10.3.4), some Camunda extensions, and two for working days.

Register a function with `@LIBRARY.add("its name", "parameter: type", ...)`. `name?: type` is optional, `name: type |
Null` accepts null, and `*name: type` takes any number of arguments. If an argument does not fit, or the function raises
`ValueError`, `OverflowError` or a decimal error, the result is null.

A function must be deterministic. For the time, name its first parameter `run` and use `run.now`. If its result can be
larger than its arguments, call `run.spend`. List a new function in docs/engine/feel.md.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine.feel.builtins import (
    aggregates,
    contexts,
    conversions,
    exchange,
    lists,
    logic,
    matches,
    numbers,
    ranges,
    strings,
    temporals,
    working_days,
)
from saanphaen.engine.feel.signatures import Parameter
from saanphaen.engine.feel.values import Function

_LIBRARIES: Final = (
    aggregates.LIBRARY,
    contexts.LIBRARY,
    conversions.LIBRARY,
    exchange.LIBRARY,
    lists.LIBRARY,
    logic.LIBRARY,
    matches.LIBRARY,
    numbers.LIBRARY,
    ranges.LIBRARY,
    strings.LIBRARY,
    temporals.LIBRARY,
    working_days.LIBRARY,
)
BUILTINS: Final[Mapping[str, Function]] = {
    name: function for library in _LIBRARIES for name, function in library.functions().items()
}
BUILTIN_PARAMETERS: Final[Mapping[str, tuple[tuple[Parameter, ...], ...]]] = {
    name: overloads for library in _LIBRARIES for name, overloads in library.parameters().items()
}
