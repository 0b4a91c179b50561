"""Every private SpiffWorkflow member that the interpreter uses is listed and still exists."""

import ast
import inspect

from SpiffWorkflow.bpmn.specs.bpmn_process_spec import BpmnProcessSpec
from SpiffWorkflow.bpmn.util.subworkflow import BpmnSubWorkflow
from SpiffWorkflow.bpmn.workflow import BpmnWorkflow
from SpiffWorkflow.specs.WorkflowSpec import WorkflowSpec
from SpiffWorkflow.task import Task

from saanphaen.engine.interpreter import spiffworkflow

USED = {
    "_add_notify": (WorkflowSpec, BpmnProcessSpec),
    "_calculate_depth": (BpmnSubWorkflow,),
    "_remove_task": (BpmnWorkflow, BpmnSubWorkflow),
    "_state": (Task,),
    "_task_removed_notify": (BpmnWorkflow, BpmnSubWorkflow),
}


def _private_members(source: str) -> set[str]:
    nodes = list(ast.walk(ast.parse(source)))
    names = {node.attr for node in nodes if isinstance(node, ast.Attribute)}
    names |= {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    return {name for name in names if name.startswith("_") and not name.startswith("__")}


def test_no_other_private_member_is_used() -> None:
    assert _private_members(inspect.getsource(spiffworkflow)) == set(USED)


def test_the_library_still_has_each_of_them() -> None:
    for name, kinds in USED.items():
        for kind in kinds:
            sources = (inspect.getsource(base) for base in kind.__mro__[:-1])
            assert any(name in _private_members(source) for source in sources), (kind, name)
