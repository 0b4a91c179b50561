"""User tasks, whose assignment, dates and other settings are evaluated when the token arrives."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.bpmn.model import UserTaskSettings
from saanphaen.engine.interpreter.assignment import Assignment
from saanphaen.engine.interpreter.contract import Wait, WaitKind
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.expressions import evaluate_strictly, optional_text, whole_number
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import local_variables
from saanphaen.engine.interpreter.spiffworkflow import STARTED, Token

_NO_SETTINGS = UserTaskSettings()


class UserTask(RoutingNode):
    """A user task, which waits until a person completes it."""

    @override
    def start(self, token: Token) -> None:
        token.set_state(STARTED)
        token.workflow.top_workflow.open_wait(self.wait_of(token), token)

    def wait_of(self, token: Token, *, assigns: bool = True) -> Wait:
        """Evaluate the task's settings and return its wait. Without `assigns`, the assignment is skipped.

        Raises:
            StepFailed: An expression cannot be evaluated, or the assignment names nobody.
        """
        instance: Instance = token.workflow.top_workflow
        settings = self.element.user_task or _NO_SETTINGS
        scope = token.scope
        context = instance.context
        element_id = self.element.id
        due, follow_up = (
            None if expression is None else evaluate_strictly(expression, scope, context, element_id)
            for expression in (settings.due_date, settings.follow_up_date)
        )
        assignment = Assignment(scope, context, element_id)
        wait = Wait(
            id=token.wait_id,
            token=token.id,
            part=token.part,
            kind=WaitKind.USER_TASK,
            element_id=element_id,
            assignee=assignment.assignee(settings.assignee) if assigns else None,
            candidate_groups=assignment.candidates(settings.candidate_groups) if assigns else (),
            candidate_users=assignment.candidates(settings.candidate_users) if assigns else (),
            due_date=due,
            follow_up_date=follow_up,
            priority=whole_number(settings.priority, scope, context, element_id),
            form_id=settings.form_id,
            name=optional_text(settings.name, scope, context, element_id, expected="a name") or self.element.name,
            headers=settings.headers,
            variables=local_variables(token),
        )
        if assigns:
            assignment.ensure_restricted(settings, wait)
        return wait
