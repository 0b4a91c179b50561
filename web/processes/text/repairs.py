"""Texts for repairs: the actions, their obstacles, and their effects on tasks and deadlines.

A repair is an administrator's manual change to a running process instance. A token is a position of the instance: a
step and, for a multi-instance step, the items (such as provinces) for which it runs.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Obstacle, ObstacleCode, RepairAct, RepairPlan
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.labels import label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.participation.opinions.errors import EffectsMissing, OpinionsUnanswered, WindowOpen

REPAIR_ACTION_LABELS: Final[Mapping[RepairAct, tuple[LazyString, LazyString]]] = {
    RepairAct.REPEAT: (_l("Repeat a step"), _l("The case goes back to a step where it has been before.")),
    RepairAct.SKIP: (_l("Skip a step"), _l("The case continues after it, and shows who has skipped the step.")),
    RepairAct.MOVE: (_l("Move it to another step"), _l("The case continues at a step that you choose.")),
    RepairAct.DROP: (_l("End one step"), _l("The step ends and nothing follows it. Parallel steps continue.")),
    RepairAct.SET: (_l("Correct data"), _l("Changes one value and retries any blocked steps.")),
    RepairAct.RETRY: (_l("Retry failed work"), _l("Runs the failed work again.")),
    RepairAct.END: (_l("End the whole case"), _l("All open tasks disappear. It cannot be started again.")),
}
"""The label and explanation of each action that the repair form offers."""

OBSTACLES: Final[Mapping[ObstacleCode, LazyString]] = {
    ObstacleCode.UNKNOWN_ELEMENT: _l("Choose the step where it continues."),
    ObstacleCode.NOT_RUNNING: _l("The case has ended."),
    ObstacleCode.SUSPENDED: _l("The case is paused: resume it first."),
    ObstacleCode.NOT_AT_REST: _l("It is in the middle of a step. Try again in a moment."),
    ObstacleCode.MOVED_ON: _l("The case has moved to another step since you viewed it."),
    ObstacleCode.NO_SUCH_STATE: _l(
        "This state is invalid: at “%(step)s”, a path would wait forever or a step would run twice. Include all "
        "parallel open steps, or choose another step."
    ),
    ObstacleCode.CANNOT_TELL: _l("The system could not determine whether the case can be placed at “%(step)s”."),
    ObstacleCode.DEAD_JOIN: _l("At “%(step)s” the case would wait for ever for paths that will never arrive."),
    ObstacleCode.COMPLEX_GATEWAY: _l(
        "It is waiting at “%(step)s” for several paths to join, and cannot be moved from there."
    ),
    ObstacleCode.UNDOING: _l("At “%(step)s” something is being undone. Wait until that is over."),
    ObstacleCode.EXPRESSION_FAILED: _l("“%(step)s” needs data that this case does not have. Correct the data first."),
    ObstacleCode.TIME_UNDECIDED: _l("Choose what happens to the deadline of “%(step)s”."),
    ObstacleCode.HAS_FIRED: _l("The deadline of “%(step)s” has already passed, so it can only be counted from today."),
    ObstacleCode.NOT_A_PLACE: _l("“%(step)s” cannot be started on its own: choose the step to which it belongs."),
    ObstacleCode.NEVER_THERE: _l("The case has never been at “%(step)s”. To go there, choose to move it."),
    ObstacleCode.OTHER_SCOPE: _l("“%(step)s” belongs to a part of the process: choose the part as a whole."),
    ObstacleCode.IN_A_BODY: _l("“%(step)s” is done for several at once: choose the step as a whole."),
    ObstacleCode.IN_A_RACE: _l(
        "At “%(step)s”, the case is waiting for the first of several events. Choose the whole gateway."
    ),
    ObstacleCode.TRANSACTION: _l("What was done in “%(step)s” would not be undone: finish or cancel that part first."),
    ObstacleCode.EVENT_HANDLER: _l("“%(step)s” can only be started by its trigger."),
    ObstacleCode.LAST_ONE: _l("Nothing would be left of the case: skip “%(step)s”, or end the whole case."),
    ObstacleCode.CANNOT_SKIP: _l("At “%(step)s” there is nothing that could count as done."),
    ObstacleCode.NO_SCOPE: _l("This part of the case has no data of its own."),
    ObstacleCode.NOTHING_TO_RETRY: _l("There is nothing left to try again."),
    ObstacleCode.IS_CALLED: _l("To end it, end the parent case."),
    ObstacleCode.DECIDED_THERE: _l(
        "“%(step)s” is a committee decision or is required by law. Leave it to the responsible people, or someone "
        "acting for them by order. It can be skipped only if a law or rule allows it."
    ),
    ObstacleCode.DECIDED_ON: _l(
        "A repair cannot change who decides, whether a decision is needed, or which plan or edition it covers. Return"
        " the plan to the step where its unit enters that, so the unit can resubmit it."
    ),
    ObstacleCode.RECORDS_DECISION: _l(
        "From there a decision would be recorded without being made again. Move the case to “%(step)s” to have it "
        "decided again; if only the recording has failed, try that again."
    ),
    ObstacleCode.NO_BASIS: _l("Write the law or rule by which the case continues without “%(step)s”."),
    ObstacleCode.SKIP_INSIDE: _l(
        "Without “%(step)s” the plan would never get a result. Open the plan, choose “Repair the plan”, and skip its "
        "open task there."
    ),
    ObstacleCode.NOT_ALONE: _l("Ending the case cannot be combined with other actions."),
}
_PRECONDITION_ERRORS: Final = {error.__name__: error for error in (EffectsMissing, OpinionsUnanswered, WindowOpen)}
"""The precondition errors, by the class name with which a failed job's message begins."""
_WAIT_KIND_LABELS: Final[dict[str, LazyString]] = {
    "user_task": _l("task"),
    "job": _l("automatic step"),
    "timer": _l("waiting for a time"),
    "message": _l("waiting for a message"),
    "signal": _l("waiting for an announcement"),
    "condition": _l("waiting for data"),
    "child": _l("part of the case"),
}

Names = Mapping[str, str]
"""The display names of elements, by ID."""
ValueDescriber = Callable[[Mapping[str, object], str | None], str]
"""A function that describes variables as text. It also gets the ID of the skipped step whose answers they are."""


def describe_repair_obstacle(obstacle: Obstacle, names: Names) -> str:
    """Return why a repair cannot be done, and what can be done instead."""
    element = obstacle.element_id or obstacle.to
    if error := _PRECONDITION_ERRORS.get(obstacle.message.partition(":")[0]):
        return user_message(error)
    return str(OBSTACLES[obstacle.code]) % {"step": names.get(element, element)}


def describe_token_position(element_id: str, items: Iterable[str], names: Names) -> str:
    """Return the name of a step and, for a multi-instance step, of the items."""
    step = names.get(element_id, element_id)
    item_names = " › ".join(_item_name(item) for item in items)
    return f"{step}: {item_names}" if item_names else step


def describe_waiting(kind: str, place: str, due: dt.datetime | None) -> str:
    """Describe what an instance waits for at a step, with the due date if there is one."""
    description = f"{place} ({label(_WAIT_KIND_LABELS, kind)})"
    return str(_("%(what)s, due on %(date)s", what=description, date=short_date(due))) if due else description


def describe_deadline_change(step: str, before: dt.datetime | None, after: dt.datetime | None) -> str:
    """Describe how a step's deadline changes."""
    old, new = (short_date(moment) if moment is not None else "" for moment in (before, after))
    if not new:
        return str(_("%(step)s: no date any more, it was %(before)s", step=step, before=old))
    if not old:
        return str(_("%(step)s: now due on %(after)s", step=step, after=new))
    if old == new:
        return str(_("%(step)s: %(after)s as before", step=step, after=new))
    return str(_("%(step)s: %(after)s instead of %(before)s", step=step, after=new, before=old))


def describe_repair_plan(
    plan: RepairPlan, places: Mapping[str, Sequence[str]], names: Names, describe_values: ValueDescriber
) -> list[str]:
    """Describe each step of a repair in a sentence. `places` maps each token to its element ID and items."""
    return [
        _describe_repair_step(
            action=str(step.act),
            positions=[places[token] for token in step.tokens if token in places],
            target_id=step.to,
            variables=step.variables,
            describe_values=describe_values,
            names=names,
            basis=translated(step.basis),
        )
        for step in plan.steps
    ]


def describe_applied_repair(details: Mapping[str, Any], names: Names, describe_values: ValueDescriber) -> str:
    """Describe a repair from the details of its audit entry."""
    steps = details.get("steps", ())
    return "; ".join(
        _describe_repair_step(
            action=step["act"],
            positions=_recorded_positions(step),
            target_id=step.get("to", ""),
            variables=step.get("variables", {}),
            describe_values=describe_values,
            names=names,
            basis=step.get("basis", ""),
        )
        for step in steps
    )


def describe_repair_details(
    details: Mapping[str, Any], names: Names, people: Names, *, actor_id: str
) -> Iterator[tuple[str, list[str]]]:
    """Yield the labelled details of a repair: who requested and approved it, and what ended and began."""
    if asked_by := details.get("asked_by"):
        yield str(_("Requested by")), [people.get(asked_by, asked_by)]
        approval = _("Done alone, without a second person") if details.get("alone") else people.get(actor_id, actor_id)
        yield str(_("Approved by")), [str(approval)]
    for title, waits in ((_("Ended"), details.get("before", ())), (_("Created"), details.get("after", ()))):
        if waits:
            yield (
                str(title),
                [
                    describe_waiting(kind, describe_token_position(step, items, names), due)
                    for kind, step, due, *items in waits
                ],
            )
    if times := details.get("times"):
        changes = [
            describe_deadline_change(names.get(element_id, element_id), old, new)
            for element_id, _choice, old, new in times
        ]
        yield str(_("Due date")), changes


def _item_name(item: str) -> str:
    """Return the display name of a multi-instance item: an area's name, a number, or the item itself."""
    if item.isdigit():
        return str(_("no. %(number)s", number=item))
    unit = item.rpartition("@")[2]
    return area_name(unit) if unit in {**regions(), **clusters(), **provinces()} else item


def _recorded_positions(step: Mapping[str, Any]) -> list[Sequence[str]]:
    element_ids = step.get("at", ())
    return [
        (element_id, *items)
        for element_id, items in zip(element_ids, step.get("items") or [()] * len(element_ids), strict=True)
    ]


def _describe_repair_step(
    *,
    action: str,
    positions: Sequence[Sequence[str]],
    target_id: str,
    variables: Mapping[str, object],
    describe_values: ValueDescriber,
    names: Names,
    basis: str,
) -> str:
    skipped_id = positions[0][0] if positions and action == RepairAct.SKIP else None
    data = describe_values(variables, skipped_id) if variables else ""
    sources = ", ".join(
        dict.fromkeys(f"“{describe_token_position(element_id, items, names)}”" for element_id, *items in positions)
    )
    target = f"“{names.get(target_id, target_id)}”"
    sentence = {
        RepairAct.MOVE: _("Moved from %(here)s to %(there)s", here=sources, there=target),
        RepairAct.REPEAT: _("Back from %(here)s to %(there)s, which is done again", here=sources, there=target),
        RepairAct.SKIP: _("%(here)s is skipped", here=sources),
        RepairAct.LEAVE_OUT: _(
            "The case continues without the decision at %(here)s: %(basis)s", here=sources, basis=basis
        ),
        RepairAct.DROP: _("%(here)s ends, and nothing follows it", here=sources),
        RepairAct.SET: _("Data corrected: %(data)s", data=data),
        RepairAct.RETRY: _("Failed work is tried again"),
        RepairAct.END: _("The whole case ends"),
    }[RepairAct(action)]
    if data and action == RepairAct.SKIP:
        sentence = _("%(here)s is skipped, and the case continues as if %(data)s", here=sources, data=data)
    return str(sentence)
