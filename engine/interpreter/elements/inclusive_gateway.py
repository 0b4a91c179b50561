"""Inclusive gateways that join; `inclusive_joins` works out when no token can come any more."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.interpreter.elements.join import Join


class InclusiveJoin(Join):
    """Waits until no token can come any more on a flow that has none; looked at when nothing else can move."""

    @override
    def rests(self, workflow: Any) -> bool:
        return True
