"""Returns the objects behind Flask's proxies, which are slow because each attribute repeats a lookup.

Use these functions in code that runs with every request.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from flask import Flask, Request, current_app, g, request
from flask.ctx import _AppCtxGlobals

# Flask documents the method, and does not type it.
present_app: Final[Callable[[], Flask]] = current_app._get_current_object  # type: ignore[attr-defined]  # noqa: SLF001
present_request: Final[Callable[[], Request]] = request._get_current_object  # type: ignore[attr-defined]  # noqa: SLF001
present_globals: Final[Callable[[], _AppCtxGlobals]] = g._get_current_object  # noqa: SLF001
