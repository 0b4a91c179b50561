"""An activity that begins only when so many tokens have come (startQuantity): they wait in front of it."""

from __future__ import annotations

from typing_extensions import override

from engine.interpreter.elements.join import Join
from engine.interpreter.elements.node import Node
from engine.interpreter.spiffworkflow import Token

_DOOR = ">"  # what stands in front of an activity is named by its id and this; no XML id has it


class StartQuantity(Join):
    """Stands in front of an activity; tokens wait here whichever flow they came on."""

    def __init__(self, behind: Node) -> None:
        super().__init__(behind.scope_spec, behind.element, f"{behind.element.id}{_DOOR}")
        self.behind = behind

    @override
    def arrive(self, token: Token) -> bool:
        super().arrive(token)
        workflow = token.workflow
        instance = workflow.top_workflow
        lines = workflow.joining[self]
        waiting = sorted((one for line in lines.values() for one in line), key=instance.age)
        if len(waiting) < self.element.start_quantity:
            return False
        for one in waiting:
            instance.remove(one)
        del workflow.joining[self]
        instance.set_out(workflow, [self.behind])
        return False
