"""Reads tables of indicators.

The package loads its modules on first use. Otherwise a thread that imports the package and one that imports one of its
modules would take Python's import locks in opposite orders, and one of them would fail.
"""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.kinds.statistics.reader import IndicatorList, read_indicators
    from saanphaen.workflows.imports.readers.kinds.statistics.series import IndicatorLine

__all__ = ["IndicatorLine", "IndicatorList", "read_indicators"]


def __getattr__(name: str) -> object:
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f"{__name__}.reader"), name)
