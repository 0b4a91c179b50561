"""Above a finished task of a matter: what has become of the matter, and whether this step was done again."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

from engine import InstanceState, Task, TaskState
from web.core.composition import Reading
from web.core.display.instance_labels import element_names
from web.core.task_panels.slots import Contribution
from web.core.text.formatting import date_time
from web.core.text.labels import outcome_word
from workflows.organization.custom_cases import is_done_by_several, is_matter

_LOOKED_AT: Final = 50


def standing_slots(read: Reading, task: Task) -> Contribution | None:
    """Tell how a matter stands now: the finished task below shows only how it stood then."""
    if task.state is not TaskState.COMPLETED or not is_matter(task.process_id, task.business_key):
        return None
    part = read.instances.get(task.instance_id)
    run = part if part.parent_id is None else read.instances.get(part.root_id)
    done = read.history.latest(part.id, limit=_LOOKED_AT, kinds=("task_completed",))
    again = any(one.element_id == task.element_id and int(str(one.details["task"])) > int(task.id) for one in done)
    is_replaced = again and not is_done_by_several(read.deployments.process(task.definition_id), task.element_id)
    last = ""
    if run.ended_at is None:
        title = _("This case is under way.")
    elif run.state is InstanceState.CANCELLED:
        title = _("This case was cancelled on %(when)s.", when=date_time(run.ended_at))
    else:
        title = _("This case ended on %(when)s.", when=date_time(run.ended_at))
        steps = done if run is part else read.history.latest(run.id, limit=_LOOKED_AT, kinds=("task_completed",))
        if decided := next((one for one in steps if one.details.get("outcome")), None):
            step = element_names(read.deployments.process(run.definition_id)).get(decided.element_id or "", "")
            last = ": ".join(filter(None, (step, outcome_word(decided.details, step))))
    context = {"last": last, "is_replaced": is_replaced}
    return Contribution("processes/slots/matter.html", context, title)
