"""What the system answers in a trial: an example, unless somebody chooses otherwise."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping
from typing import Final

from flask import redirect, render_template, request, url_for
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import DeploymentRejected
from web.core.composition import Reading, reading, transact
from web.core.display.instance_labels import element_names
from web.core.permissions.route_guards import requires_role
from web.core.task_forms import BoundForm
from web.processes.blueprint import blueprint
from web.processes.test_runs.forms import data_of, system_form
from web.processes.test_runs.views import in_hand, look_again
from workflows.organization.roles import ADMINISTRATOR
from workflows.simulation.test_runs.environment import lend
from workflows.simulation.test_runs.runner import Trial, played
from workflows.simulation.test_runs.storage import Kept, change_trial, find_trial

_NAME: Final = re.compile(r"[^\W\d]\w*")


@blueprint.get("/processes/drafts/<int:draft_id>/try/system/<element_id>")
@requires_role(ADMINISTRATOR)
def system_answer(draft_id: int, element_id: str) -> str | Response:
    """Show what the system answers at a step of the trial, to be chosen otherwise."""
    with reading() as read:
        read.drafts.get(draft_id)  # told alike wherever there is none
        kept = find_trial(read.session, draft_id, current_user.person_id)
        asked = _asked(read, kept, element_id) if kept is not None else None
        if kept is None or asked is None:
            return _to_trial(draft_id)
        return _page(kept, element_id, asked[0], system_form(read, asked[1]))


@blueprint.post("/processes/drafts/<int:draft_id>/try/system/<element_id>")
@requires_role(ADMINISTRATOR)
def choose_system_answer(draft_id: int, element_id: str) -> str | Response | tuple[str, int]:
    """Keep what the system is to answer at a step, or let it give its example again."""
    with reading() as read:
        kept = in_hand(read, draft_id)
        if kept is None:
            return look_again(draft_id)
        answers = {**kept.script.answers}
        if request.form.get("usual"):
            answers.pop(element_id, None)
        else:
            form = system_form(read, {}, request.form.to_dict(flat=False))
            values = {} if form.errors else data_of(form)
            if form.errors:
                asked = _asked(read, kept, element_id)
                return _page(kept, element_id, asked[0] if asked else element_id, form), 422
            answers[element_id] = values
    script = dataclasses.replace(kept.script, answers=answers)
    if not transact(lambda uow: change_trial(uow.session, kept, script, now=uow.now)):
        return look_again(draft_id)
    return _to_trial(draft_id)


def _page(kept: Kept, element_id: str, name: str, form: BoundForm) -> str:
    facts = {"draft_id": kept.draft_id, "mark": kept.mark, "element_id": element_id, "name": name}
    return render_template("processes/try_system.html", form=form, **facts)


def _asked(read: Reading, kept: Kept, element_id: str) -> tuple[str, Mapping[str, object]] | None:
    """Return what a step is called, and its answer; None where the trial has not come there."""
    try:
        with played(lend(read, kept.draft_id), kept.script) as trial:
            return _proposal(trial, element_id) if element_id in trial.answered else None
    except DeploymentRejected:
        return None


def _proposal(trial: Trial, element_id: str) -> tuple[str, Mapping[str, object]]:
    """Return what a step is called, and its answer; an empty one with the names that the diagram takes."""
    given = trial.answered[element_id]
    process = next(process for process in trial.processes if element_id in process.elements)
    taken = (_NAME.search(mapping.source.text) for mapping in process.elements[element_id].outputs)
    return element_names(process)[element_id], given or {found[0]: None for found in taken if found}


def _to_trial(draft_id: int) -> Response:
    return redirect(url_for("processes.try_draft", draft_id=draft_id), code=303)
