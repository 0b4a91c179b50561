"""BPMN's `startQuantity`: an activity starts only when a given number of tokens have arrived."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.spiffworkflow import Token

_NAME_SUFFIX = ">"  # appended to the activity's ID to name this node; not valid in an XML ID


class StartQuantity(Join):
    """A join in front of an activity that counts tokens, whichever flow they arrive on."""

    def __init__(self, activity: RoutingNode) -> None:
        super().__init__(activity.scope_spec, activity.element, f"{activity.element.id}{_NAME_SUFFIX}")
        self.activity = activity

    @override
    def arrive(self, token: Token) -> bool:
        super().arrive(token)
        workflow = token.workflow
        instance = workflow.top_workflow
        queues = workflow.joining[self]
        waiting = sorted((waiting_token for queue in queues.values() for waiting_token in queue), key=instance.age)
        if len(waiting) < self.element.start_quantity:
            return False
        for waiting_token in waiting:
            instance.remove(waiting_token)
        del workflow.joining[self]
        # The collected tokens are replaced by a single token at the activity.
        instance.set_out(workflow, [self.activity])
        return False
