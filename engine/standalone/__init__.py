"""The process engine under a unique import name: `from saanphaen import ProcessEngine`.

This folder is installed as the package `saanphaen` (see setup.py). It has the same public API as `engine`.
"""

from __future__ import annotations

from typing import Any

from .loading import load_engine  # noqa: TID252 - the name `engine` may belong to the host

_engine = load_engine(__name__)
__all__ = list(_engine.__all__)


def __getattr__(name: str) -> Any:
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(_engine, name)


def __dir__() -> list[str]:
    return sorted(__all__)
