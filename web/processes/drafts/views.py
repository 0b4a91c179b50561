"""The pages on which somebody begins and proposes a draft of a process, and a second person approves it.

A draft begins from a version or, for a new process, from a diagram with only a start event. It gets a name that differs
from the other drafts of its process, and its author is told about those drafts.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from itertools import count
from typing import Final

from flask import flash, redirect, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from markupsafe import escape
from werkzeug.wrappers import Response

from engine import (
    DeploymentRejected,
    Draft,
    DraftChanged,
    DraftNotEditable,
    DraftOvertaken,
    DraftState,
    InvalidArgument,
    LimitExceeded,
    NotAuthorized,
    ProcessDefinition,
    UnitOfWork,
)
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.http.request_limits import takes_files
from web.core.permissions.approvals import approve_draft
from web.core.permissions.route_guards import requires_role
from web.core.text.translated_names import translated
from web.core.text.typed_text import whole
from web.processes.blueprint import blueprint
from web.processes.drafts.approvers import adopt
from web.processes.drafts.comments import CommentsOpen, require_answers
from web.processes.drafts.forms import proposal_form, said_in
from web.processes.drafts.labels import refusal_words
from web.processes.drafts.outdated_drafts import catch_up
from web.processes.drafts.page import draft_page, list_page
from web.processes.drafts.uploads import drawn_in, read_upload
from web.processes.drafts.whole_versions import APPROVED, PROPOSED
from web.processes.test_runs.scenarios import ScenariosChanged, require_scenarios
from web.processes.text.findings import told_all
from workflows.organization.roles import ADMINISTRATOR
from workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
from workflows.simulation.test_runs.scenarios import take_over_scenarios

_OPEN: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)
_MOST_TOLD: Final = 3

_DIAGRAM: Final = """<?xml version="1.0" encoding="UTF-8"?>
<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" \
xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" \
xmlns:saanphaen="https://saanphaen.org/schema/1.0" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" \
xmlns:modeler="http://camunda.org/schema/modeler/1.0" id="definitions-{key}" \
targetNamespace="https://saanphaen.org/process" modeler:executionPlatform="Camunda Cloud" \
modeler:executionPlatformVersion="8.6.0">
  <bpmn:process id="{key}" name="{name}" isExecutable="true">
    <bpmn:startEvent id="start" />
  </bpmn:process>
  <bpmndi:BPMNDiagram id="diagram">
    <bpmndi:BPMNPlane id="plane" bpmnElement="{key}">
      <bpmndi:BPMNShape id="start_shape" bpmnElement="start">
        <dc:Bounds x="180" y="160" width="36" height="36" />
      </bpmndi:BPMNShape>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</bpmn:definitions>
"""

_NO_DIAGRAM: Final = _l("There is no diagram in this file that can be opened. Choose a .bpmn file.")


LONGEST_TITLE = 200  # as the engine keeps it


def own_title(read: Reading, version: ProcessDefinition) -> str:
    """Return a name for a draft of a version that none of the latest drafts of its process has."""
    taken = {draft.title for draft in read.drafts.find(process_id=version.key)}
    said = {"name": (translated(version.name) or version.key)[:150], "number": version.version}
    first = str(_("%(name)s (draft from version %(number)s)", **said))
    further = (str(_("%(name)s (draft from version %(number)s, set %(nth)s)", nth=nth, **said)) for nth in count(2))
    return next(title for title in further if title not in taken) if first in taken else first


def others_open(read: Reading, draft: Draft) -> list[str]:
    """Say which other drafts of the same process are open, and who has begun them; the newest first."""
    found = read.drafts.find(states=_OPEN, process_id=draft.process_id, limit=_MOST_TOLD, after=draft.id)
    others = found if draft.process_id else []
    names = directory().names_of(read.session, {one.created_by for one in others})
    return [
        _(
            "%(name)s has a draft of this process open, too: “%(title)s”. Whichever comes later has to be merged.",
            name=names.get(one.created_by, one.created_by),
            title=one.title,
        )
        for one in others
    ]


def new_diagram(name: str) -> dict[str, bytes]:
    """Return the files of a new process with this name; its key says nothing and is not taken."""
    key = f"process-{secrets.token_hex(4)}"
    return {f"{key}.bpmn": _DIAGRAM.format(key=key, name=escape(name)).encode()}


@blueprint.get("/processes/drafts")
@requires_role(ADMINISTRATOR)
def drafts() -> str:
    """List the drafts: those that wait for somebody first."""
    return list_page()


@blueprint.post("/processes/drafts")
@requires_role(ADMINISTRATOR)
@takes_files
def begin_draft() -> Response | tuple[str, int]:
    """Begin a draft of a version, of files drawn elsewhere, or of an empty diagram, and open it in the editor."""
    base_id = request.form.get("definition", type=int)
    title = whole(request.form.get("title", "").strip(), LONGEST_TITLE)

    sent = [file for file in request.files.getlist("files") if file.filename]
    upload = read_upload(sent, seen=0, config=composition().engine.config)
    if sent and upload.errors:
        return list_page(upload.errors[0].message), 422
    try:
        drawn = drawn_in(upload.files)
    except DeploymentRejected as unreadable:
        return list_page(told_all(unreadable.problems)[0].with_line), 422

    if sent and not drawn:
        return list_page(str(_NO_DIAGRAM)), 422

    def begin(uow: UnitOfWork) -> Draft:
        if sent:
            return uow.drafts.create({**upload.files, **drawn})
        if base_id is None:
            return uow.drafts.create(new_diagram(title or str(_("New process"))), title=title or str(_("New process")))
        definition = uow.deployments.get(base_id)
        begun = uow.drafts.begin_from(base_id, title=title or own_title(uow, definition))
        take_over_scenarios(uow, begun)
        return begun

    try:
        draft = transact(begin)
    except (InvalidArgument, LimitExceeded):
        return list_page(str(_NO_DIAGRAM)), 422
    with reading() as read:
        for words in others_open(read, draft):
            flash(words, "due")
    return redirect(url_for("processes.edit_draft", draft_id=draft.id), code=303)


@blueprint.get("/processes/drafts/<int:draft_id>")
@requires_role(ADMINISTRATOR)
def draft(draft_id: int) -> str:
    """Show one draft: what the check says, what happened to it, and what may happen next."""
    with reading() as read:
        return draft_page(read, draft_id)


@dataclass(frozen=True, slots=True)
class Act:
    """What somebody may do with a draft, and the words for having done it."""

    do: Callable[[UnitOfWork, int, int, str], Draft]
    done: LazyString


ACTS: Final[dict[str, Act]] = {
    "withdraw": Act(
        lambda uow, key, revision, note: uow.proposals.withdraw(key, revision=revision, note=note),
        _l("Withdrawn. It can be edited again."),
    ),
    "give_back": Act(
        lambda uow, key, revision, note: uow.proposals.give_back(key, revision=revision, note=note),
        _l("Returned to its author with your reason."),
    ),
    "approve": Act(
        lambda uow, key, revision, note: approve_draft(
            uow, key, revision=revision, note=note, confirmed=request.form.getlist("confirmed")
        ),
        APPROVED,
    ),
    "merge": Act(
        lambda uow, key, revision, _note: catch_up(uow, key, revision, request.form),
        _l("The draft is now based on the version in force. Review the changes again."),
    ),
    "adopt": Act(
        lambda uow, key, revision, _note: adopt(uow, key, revision, has_read=bool(request.form.get("read"))),
        _l("You are now responsible for the whole draft. Propose it, and another administrator can approve it."),
    ),
    "discard": Act(
        lambda uow, key, revision, _note: uow.drafts.discard(key, revision=revision),
        _l("Set aside. It stays in the list of all drafts and can be resumed."),
    ),
    "restore": Act(
        lambda uow, key, revision, _note: uow.drafts.restore(key, revision=revision),
        _l("Editing resumed."),
    ),
}


@blueprint.post(f"/processes/drafts/<int:draft_id>/<any({', '.join(ACTS)}):act>")
@requires_role(ADMINISTRATOR)
def act_on_draft(draft_id: int, act: str) -> Response | tuple[str, int]:
    """Move a draft on, or say why it cannot be."""
    revision = request.form.get("revision", 0, type=int)
    note = request.form.get("note", "")

    def do(uow: UnitOfWork) -> None:
        ACTS[act].do(uow, draft_id, revision, note)
        if act == "approve":
            require_answers(uow, draft_id)

    try:
        if act == "approve":
            require_scenarios(draft_id)
        transact(do)
    except (DraftChanged, DraftNotEditable):
        return _look_again(draft_id)
    except (
        InvalidArgument,
        DeploymentRejected,
        NotAuthorized,
        DraftOvertaken,
        CommentsOpen,
        ScenariosChanged,
    ) as refused:
        with reading() as read:
            return draft_page(read, draft_id, refused=refusal_words(refused), note=note), 422
    flash(str(ACTS[act].done), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/propose")
@requires_role(ADMINISTRATOR)
def propose_draft(draft_id: int) -> Response | tuple[str, int]:
    """Hand a draft to a second person."""
    revision = request.form.get("revision", 0, type=int)
    with reading() as read:
        grounds = any(problem.rule in NEED_GROUNDS for problem in read.drafts.problems(draft_id))
        form = proposal_form(read, request.form.to_dict(flat=False), grounds=grounds)
        if form.errors:
            return draft_page(read, draft_id, form=form), 422
    said = said_in(form)
    try:
        require_scenarios(draft_id)
        transact(lambda uow: uow.proposals.propose(draft_id, revision=revision, **said))
    except (DraftChanged, DraftNotEditable):
        return _look_again(draft_id)
    except (InvalidArgument, DeploymentRejected, ScenariosChanged) as refused:
        with reading() as read:
            return draft_page(read, draft_id, refused=refusal_words(refused), form=form), 422
    flash(str(PROPOSED), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


def _look_again(draft_id: int) -> Response:
    flash(_("This draft has changed since you opened the page: check the current status, then decide again."), "due")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)
