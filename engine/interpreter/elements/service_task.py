"""Service tasks and other elements with a job type, run by a handler or by an external worker."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.contract import StepFailed, Variables, Wait, WaitKind
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.elements.throwing import throw_error
from saanphaen.engine.interpreter.expressions import required_text, whole_number
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import local_variables
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token
from saanphaen.engine.ports import BpmnError


class ServiceTask(WorkNode):
    """A task or throw event with a job type. It calls an in-process handler, or else creates a job."""

    def input_variables(self, token: Token) -> Variables:
        """Return the job's variables: the mapped inputs or, without input mappings, everything in scope."""
        variables: Variables = deep_copy(local_variables(token) if self.element.inputs else token.scope.everything())
        return variables

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        work = self.element.work
        scope = token.scope
        context = instance.context
        element_id = self.element.id
        if work is None:
            raise StepFailed(element_id, "expression_error", "Expected a job type, but there is none.")
        work_type = required_text(work.type, scope, context, element_id, expected="a type of work")
        variables = self.input_variables(token)
        if context.has_handler(work_type):
            try:
                results = context.call_handler(element_id, work_type, work.headers, variables)
            except BpmnError as error:
                throw_error(instance, token, error.code, error.message, error.variables)
                return False
            if results is not None:
                token.results = deep_copy(dict(results))
                return True
        wait = Wait(
            id=token.wait_id,
            token=token.id,
            part=token.part,
            kind=WaitKind.JOB,
            element_id=element_id,
            name=self.element.name,
            type=work_type,
            retries=whole_number(work.retries, scope, context, element_id),
            headers=work.headers,
            variables=variables,
        )
        instance.open_wait(wait, token)
        return False
