"""Parallel gateways that join; one that only splits is a plain node."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.spiffworkflow import Token


class ParallelJoin(Join):
    """Waits for one token on each incoming flow."""

    @override
    def arrive(self, token: Token) -> bool:
        super().arrive(token)
        if len(token.workflow.joining[self]) == len(self.incoming):
            self.go_on(token.workflow)
        return False
