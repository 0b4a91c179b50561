"""Defines the changes that the list editor can make to a diagram, and saves them.

The list editor shows a process draft as a list of steps, as an alternative to drawing. In its forms, `piece` names a
building block, `way` a sequence flow, and `place` the position at which a step is inserted.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final

from flask import redirect, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict
from werkzeug.wrappers import Response

from saanphaen.engine import (
    ChangeRefused,
    DeploymentRejected,
    DiagramSteps,
    DraftChanged,
    DraftNotEditable,
    ElementKind,
    LimitExceeded,
    UnitOfWork,
)
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.text.typed_text import TooMuchText, clean_text, too_long_message, validate_text_length
from saanphaen.web.processes.editor.building_blocks import BUILDING_BLOCKS, EVENTS
from saanphaen.web.processes.editor.steps.page import open_steps_page, step_hash
from saanphaen.web.processes.editor.views import requested_diagram_name
from saanphaen.web.processes.text.lanes import lanes_by_role
from saanphaen.web.processes.text.step_rows import BEFORE_PREFIX

FormData = Mapping[str, str]
MAX_NAME_LENGTH: Final = 255
# The message for each reason (`why`) of a `ChangeRefused` error.
REFUSALS: Final[dict[str, LazyString]] = {
    "unknown": _l("This step or path no longer exists. Nothing was changed."),
    "start": _l("This step cannot have incoming paths or be moved."),
    "end": _l("Nothing can follow an end."),
    "several": _l("This step has several outgoing paths. Remove all but one first."),
    "apart": _l("These two are not in the same sub-process; a path cannot lead from one into the other."),
    "itself": _l("A step cannot follow itself."),
    "twice": _l("This path already exists."),
    "event": _l("Events can only be attached to steps that take time."),
    "join": _l("This step joins several paths. Put the new step after it, or on one of those paths."),
    "too_early": _l("This step finds out who does the tasks of a case. Put the new step after it."),
    "no_settings": _l("This step is edited in the diagram."),
    "roles": _l("No task has a role yet. First say who does the tasks."),
}


@dataclass(frozen=True, slots=True)
class StepAction:
    """A change to a diagram, and its confirmation message. `do` returns the step to open next, if any."""

    do: Callable[[DiagramSteps, FormData], str] | None  # None removes the step, which also changes other files
    success_message: LazyString
    next_endpoint: str = "processes.draft_step"  # The endpoint of the page on which to open that step.


def _add(steps: DiagramSteps, form_data: FormData) -> str:
    block = BUILDING_BLOCKS.get(form_data.get("piece", ""))
    if block is None:
        raise ChangeRefused(why="unknown")
    place = form_data.get("place", "")
    name = validate_text_length(form_data.get("name", "").strip(), MAX_NAME_LENGTH)
    if place.startswith(BEFORE_PREFIX):
        return steps.insert_before(block.content, place.removeprefix(BEFORE_PREFIX), name=name)
    return steps.insert(block.content, place, name=name)


def _move(steps: DiagramSteps, form_data: FormData) -> str:
    """Move a step. A person's task stays in its lane, because the same people still do it."""
    step_id = form_data.get("step", "")
    tasks = (step for step in steps.steps() if step.kind is ElementKind.USER_TASK and not step.depth)
    lanes = {task.id: task.lane for task in tasks if task.id == step_id and task.lane}
    steps.move(step_id, form_data.get("place", ""))
    steps.put_into_lanes(lanes)
    return ""


def _connect(steps: DiagramSteps, form_data: FormData) -> str:
    steps.connect(form_data.get("step", ""), form_data.get("target", ""))
    return form_data.get("step", "")


def _redirect(steps: DiagramSteps, form_data: FormData) -> str:
    steps.redirect(form_data.get("ways", "").split(", "), form_data.get("target", ""))
    return form_data.get("step", "")


def _disconnect(steps: DiagramSteps, form_data: FormData) -> str:
    steps.disconnect(form_data.get("way", ""))
    return form_data.get("step", "")


def _attach(steps: DiagramSteps, form_data: FormData) -> str:
    """Attach a timer or message boundary event to a step."""
    event = next((event for event in EVENTS if event == form_data.get("event")), None)
    if event is None:
        raise ChangeRefused(why="unknown")
    interrupts = form_data.get("then") == "stops"
    target = form_data.get("target", "")
    return steps.attach(form_data.get("step", ""), event, interrupts=interrupts, target=target)


def _arrange(steps: DiagramSteps, _form_data: FormData) -> str:
    steps.lay_out()
    return ""


def _move_to_lane(steps: DiagramSteps, form_data: FormData) -> str:
    steps.put_into_lanes(
        {form_data.get("step", ""): validate_text_length(clean_text(form_data.get("lane", "")), MAX_NAME_LENGTH)}
    )
    return ""


def _arrange_lanes_by_role(steps: DiagramSteps, _form_data: FormData) -> str:
    lanes = lanes_by_role(steps.steps(), steps.inner_lanes())
    if not lanes:
        raise ChangeRefused(why="roles")
    steps.put_into_lanes(lanes)
    return ""


STEP_ACTIONS: Final[dict[str, StepAction]] = {
    "add": StepAction(_add, _l("Added. Now configure it.")),
    "move": StepAction(_move, _l("Moved.")),
    "connect": StepAction(_connect, _l("Path added.")),
    "redirect": StepAction(_redirect, _l("Path redirected. Its name and condition are unchanged.")),
    "part": StepAction(_disconnect, _l("Path removed.")),
    "remove": StepAction(None, _l("Removed. The steps before and after it are now connected.")),
    "attach": StepAction(_attach, _l("Added. Now configure it.")),
    "arrange": StepAction(_arrange, _l("The diagram has been rearranged.")),
    "lane": StepAction(_move_to_lane, _l("Moved.")),
    "lanes": StepAction(_arrange_lanes_by_role, _l("Each task appears in the lane of its role.")),
}


def submitted_values() -> MultiDict[str, str]:
    """Return the inputs of a page of the list editor, which depend on the step and the action."""
    return request.form


def save_step_change(
    draft_id: int, form_data: FormData, action: StepAction, *, form: BoundForm | None = None
) -> Response | tuple[str, int]:
    """Apply an action if its step is unchanged since the page was shown.

    If the action fails, show the page again with the reason and the user's input.
    """
    from saanphaen.workflows.processes.step_edits import remove_step

    revision = form_data.get("revision", "")
    file = form_data.get("file", "")

    def change(uow: UnitOfWork) -> tuple[bool, str]:
        """Return whether the diagram changed, and the step to open next."""
        draft = uow.drafts.get(draft_id)
        files = uow.drafts.files(draft_id)
        name = requested_diagram_name(files, file)
        steps = DiagramSteps(files[name], name)
        # Another user's save does not matter if the step still has the hash that the page recorded in `seen`.
        if str(draft.revision) != revision and form_data.get("seen") not in {step_hash(step) for step in steps.steps()}:
            raise DraftChanged(revision=draft.revision)
        if action.do is None:
            changes = remove_step(files, name, form_data.get("step", "")).changes
            uow.drafts.save(draft_id, changes, revision=draft.revision, undoable=True)
            return True, ""
        before = steps.written()
        next_step = action.do(steps, form_data)
        forms = BUILDING_BLOCKS[form_data["piece"]].forms if action is STEP_ACTIONS["add"] else {}
        new_forms = {form: content for form, content in forms.items() if form not in files}
        after = steps.written()
        uow.drafts.save(draft_id, {name: after, **new_forms}, revision=draft.revision, undoable=True)
        return after != before, next_step

    try:
        is_changed, next_step = transact(change)
    except (DraftChanged, DraftNotEditable):
        error_message = ""
        status = 409
    except ChangeRefused as error:
        error_message = str(REFUSALS[str(error.facts["why"])])
        status = 422
    except TooMuchText as error:
        error_message = too_long_message(len(error.text), error.longest)
        status = 422
    except (DeploymentRejected, LimitExceeded):
        error_message = str(_("This cannot be saved: the file is too large or contains no diagram."))
        status = 422
    else:
        confirm_edit(is_changed, str(action.success_message))
        if next_step:
            condition = form_data.get("condition") if action.next_endpoint == "processes.draft_condition" else None
            url = url_for(action.next_endpoint, draft_id=draft_id, file=file, step=next_step, condition=condition)
            return redirect(url, code=303)
        anchor = f"step-{form_data['step']}" if form_data.get("step") else None
        return redirect(url_for("processes.draft_steps", draft_id=draft_id, file=file, _anchor=anchor), code=303)
    with reading() as read:
        page = open_steps_page(read, draft_id, file)
        return page.render_after_failure(
            form_data, error_message=error_message or page.concurrent_change_message(), form=form
        ), status
