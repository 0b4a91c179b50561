"""Inclusive gateways that join. The `inclusive_joins` module decides when they continue."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.elements.join import Join


class InclusiveJoin(Join):
    """Waits until no token can reach an empty incoming flow. This is checked when nothing else can move."""

    @override
    def joins_inclusively(self, workflow: Any) -> bool:
        return True
