"""The panel above a completed task of a case: the case's status, and whether the step was redone.

A case is an instance of a custom process, which is not about a plan. A request has a page of its own instead.
"""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import InstanceState, Task, TaskState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.formatting import date_time
from saanphaen.workflows.organization.custom_cases import is_custom_case, is_multi_instance_step
from saanphaen.workflows.organization.requests.readers import request_of_task

_MAX_ENTRIES_READ: Final = 50


def case_status_slots(read: Reading, task: Task) -> Contribution | None:
    """Describe the current status of a case, because a completed task shows only an earlier state."""
    if task.state is not TaskState.COMPLETED or not is_custom_case(task.process_id, task.business_key):
        return None
    if request_of_task(read.session, task):
        return None
    instance = read.instances.get(task.instance_id)
    root = instance if instance.parent_id is None else read.instances.get(instance.root_id)
    completions = read.history.latest(instance.id, limit=_MAX_ENTRIES_READ, kinds=("task_completed",))
    was_repeated = any(
        entry.element_id == task.element_id and int(str(entry.details["task"])) > int(task.id) for entry in completions
    )
    is_replaced = was_repeated and not is_multi_instance_step(
        read.deployments.process(task.definition_id), task.element_id
    )
    if root.ended_at is None:
        title = _("This case is under way.")
    elif root.state is InstanceState.CANCELLED:
        title = _("This case was cancelled on %(when)s.", when=date_time(root.ended_at))
    else:
        title = _("This case ended on %(when)s.", when=date_time(root.ended_at))
    return Contribution("processes/slots/matter.html", {"is_replaced": is_replaced, "case": root}, title)
