"""User tasks: what a person is asked, worked out when the token arrives."""

from __future__ import annotations

from typing_extensions import override

from engine.bpmn.model import UserTaskSettings
from engine.interpreter.contract import Wait, WaitKind
from engine.interpreter.elements.node import Node
from engine.interpreter.expressions import evaluate, names, text, whole_number
from engine.interpreter.instance import Instance
from engine.interpreter.mappings import local_variables
from engine.interpreter.spiffworkflow import LIVE, Token

_NO_SETTINGS = UserTaskSettings()


class UserTask(Node):
    """A user task: somebody will complete it."""

    @override
    def start(self, token: Token) -> None:
        token.mark(LIVE)
        token.workflow.top_workflow.open_wait(self.wait_of(token), token)

    def wait_of(self, token: Token) -> Wait:
        """Return what a token waits for, worked out now.

        Raises:
            StepFailed: An expression cannot be evaluated.
        """
        instance: Instance = token.workflow.top_workflow
        settings = self.element.user_task or _NO_SETTINGS
        scope, context, element_id = token.scope, instance.context, self.element.id
        due, follow_up = (
            None if expression is None else evaluate(expression, scope, context, element_id)
            for expression in (settings.due_date, settings.follow_up_date)
        )
        return Wait(
            id=token.wait_id,
            token=token.id,
            part=token.part,
            kind=WaitKind.USER_TASK,
            element_id=element_id,
            assignee=text(settings.assignee, scope, context, element_id, what="an assignee"),
            candidate_groups=names(settings.candidate_groups, scope, context, element_id),
            candidate_users=names(settings.candidate_users, scope, context, element_id),
            due_date=due,
            follow_up_date=follow_up,
            priority=whole_number(settings.priority, scope, context, element_id),
            form_id=settings.form_id,
            name=text(settings.name, scope, context, element_id, what="a name") or self.element.name,
            headers=settings.headers,
            variables=local_variables(token),
        )
