"""The list editor: the steps of a draft as pages and forms, for whoever cannot draw, or would rather not."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import (
    ChangeRefused,
    DeploymentRejected,
    DiagramSteps,
    DraftChanged,
    DraftNotEditable,
    LimitExceeded,
    StateConflict,
    UnitOfWork,
    form_ids,
)
from web.core.composition import reading, transact
from web.core.route_guards import requires_role
from web.processes.blueprint import ADMINISTRATOR, blueprint
from web.processes.changes.drafts import changes_of, in_short
from web.processes.drafts.parts import beside, by_itself, origin
from web.processes.editor.pieces import EVENTS, PIECES
from web.processes.editor.steps.forms import settings_from
from web.processes.editor.steps.page import open_page, seal_of
from web.processes.editor.typed_together import BEGAN, Inputs, began_with, both_values, inputs_of, put_together
from web.processes.editor.views import chosen_diagram
from web.processes.text.lanes import lanes_by_role
from web.task_forms import BoundForm
from web.task_forms.values import clean_text
from web.text.typed_text import whole

Sent = Mapping[str, str]
LONGEST_NAME: Final = 255
_UNDONE_AT: Final = {
    "forms": "processes.draft_forms",
    "decisions": "processes.draft_decisions",
    "texts": "message_texts.index",
}
REFUSALS: Final[dict[str, LazyString]] = {
    "unknown": _l("This step or way is not there any more. Nothing was changed."),
    "start": _l("Nothing can lead to this step, and it stays where it is."),
    "end": _l("Nothing can follow an end."),
    "several": _l("Several ways lead on from here. First take away those that are to go, until one is left."),
    "apart": _l("These two are not in the same sub-process; a way cannot lead from one into the other."),
    "itself": _l("A step cannot follow itself."),
    "twice": _l("There is such a way already."),
    "event": _l("Only at something that takes time can something else happen meanwhile."),
    "roles": _l("No task has a role yet. First say who does the tasks."),
}


@dataclass(frozen=True, slots=True)
class Act:
    """A change from the list, and the words for having done it; it returns the step to look at next, if any."""

    do: Callable[[DiagramSteps, Sent], str]
    done: LazyString
    onward: str = "processes.draft_step"  # the page of that step that comes next


def _add(steps: DiagramSteps, sent: Sent) -> str:
    piece = PIECES.get(sent.get("piece", ""))
    if piece is None:
        raise ChangeRefused(why="unknown")
    return steps.insert(piece.content, sent.get("place", ""), name=whole(sent.get("name", "").strip(), LONGEST_NAME))


def _move(steps: DiagramSteps, sent: Sent) -> str:
    steps.move(sent.get("step", ""), sent.get("place", ""))
    return ""


def _connect(steps: DiagramSteps, sent: Sent) -> str:
    steps.connect(sent.get("step", ""), sent.get("target", ""))
    return sent.get("step", "")


def _part(steps: DiagramSteps, sent: Sent) -> str:
    steps.disconnect(sent.get("way", ""))
    return sent.get("step", "")


def _remove(steps: DiagramSteps, sent: Sent) -> str:
    steps.remove(sent.get("step", ""))
    return ""


def _attach(steps: DiagramSteps, sent: Sent) -> str:
    """Let something happen while a step is under way: its time is over, or a message comes."""
    event = next((event for event in EVENTS if event == sent.get("event")), None)
    if event is None:
        raise ChangeRefused(why="unknown")
    interrupts, target = sent.get("then") == "stops", sent.get("target", "")
    return steps.attach(sent.get("step", ""), event, interrupts=interrupts, target=target)


def _arrange(steps: DiagramSteps, _sent: Sent) -> str:
    steps.lay_out()
    return ""


def _lane(steps: DiagramSteps, sent: Sent) -> str:
    steps.put_into_lanes({sent.get("step", ""): whole(clean_text(sent.get("lane", "")), LONGEST_NAME)})
    return ""


def _lanes(steps: DiagramSteps, _sent: Sent) -> str:
    lanes = lanes_by_role(steps.steps(), steps.inner_lanes())
    if not lanes:
        raise ChangeRefused(why="roles")
    steps.put_into_lanes(lanes)
    return ""


ACTS: Final[dict[str, Act]] = {
    "add": Act(_add, _l("Added. Now say what has to be known of it.")),
    "move": Act(_move, _l("Moved.")),
    "connect": Act(_connect, _l("The way is there.")),
    "part": Act(_part, _l("The way is gone.")),
    "remove": Act(_remove, _l("Taken out. What came before it leads on to what came after it.")),
    "attach": Act(_attach, _l("Added. Now say what has to be known of it.")),
    "arrange": Act(_arrange, _l("The drawing was arranged anew.")),
    "lane": Act(_lane, _l("Moved.")),
    "lanes": Act(_lanes, _l("Each task stands in the lane of its role.")),
}


@blueprint.get("/processes/drafts/<int:draft_id>/steps")
@requires_role(ADMINISTRATOR)
def draft_steps(draft_id: int) -> str:
    """List the steps of a draft in the order in which they come."""
    with reading() as read:
        return open_page(read, draft_id, request.args.get("file", "")).listed()


@blueprint.get("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
def draft_step(draft_id: int) -> str:
    """Show one step with everything that can be changed about it."""
    with reading() as read:
        page = open_page(read, draft_id, request.args.get("file", ""))
        return page.shown(page.line(request.args.get("step", "")))


@blueprint.post("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
def save_step(draft_id: int) -> Response | tuple[str, int]:
    """Keep what a step is called, who does it, with which form and until when.

    While somebody fills it in, it is only told which fields are needed now.
    """
    sent = request.form.to_dict()
    with reading() as read:
        page = open_page(read, draft_id, sent.get("file", ""), checked=not by_itself())
        line = page.line(sent.get("step", ""))
        typed: Inputs = request.form.to_dict(flat=False)
        if by_itself():
            return beside("step-form", hidden=page.submitted(line, typed).hidden_boxes)
        clashes, done = frozenset[str](), _l("Kept.")
        present = page.opened(line)
        if BEGAN in sent and page.editable:
            together = put_together(sent[BEGAN], typed, inputs_of(present))
            typed, clashes = together.inputs, together.clashes
            sent |= {"seen": page.seal(line.step.id), BEGAN: began_with(inputs_of(present))}
            done = _l("Kept, together with what others changed") if together.taken else done
        bound = page.submitted(line, typed)
        if clashes:
            lines = both_values(bound, present, clashes)
            return page.shown(line, form=bound, refused=page.clashed(), lines=lines), 409
        if bound.errors:
            return page.shown(line, form=bound), 422

    def change(steps: DiagramSteps, _sent: Sent) -> str:
        steps.rename(line.step.id, str(bound.values.get("name") or ""))
        for name, value in settings_from(line.step, bound.values, page.results(line)).items():
            steps.assign(line.step.id, name, value)
        return ""

    return _changed(draft_id, sent, Act(change, done), form=bound)


@blueprint.post(f"/processes/drafts/<int:draft_id>/steps/<any({', '.join(ACTS)}):act>")
@requires_role(ADMINISTRATOR)
def change_steps(draft_id: int, act: str) -> Response | tuple[str, int]:
    """Change which steps there are and how they follow each other."""
    return _changed(draft_id, {**request.form.to_dict(), "act": act}, ACTS[act])


@blueprint.get("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
def draft_condition(draft_id: int) -> Response | str:
    """Show when a way is taken, or what a step waits for; a condition that is not there any more leads to its step."""
    place = request.args.get("condition", "")
    with reading() as read:
        page = open_page(read, draft_id, request.args.get("file", ""))
        line = page.line(request.args.get("step", ""))
        form = page.condition(line, place)
        return page.asked(line, place, form.open()) if form is not None else _to_step(draft_id, page.file, line.step.id)


@blueprint.post("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
def save_condition(draft_id: int) -> Response | tuple[str, int]:
    """Keep a condition; where a value was added to it, the page comes again to say what that is compared with."""
    sent = request.form.to_dict()
    place = sent.get("condition", "")
    with reading() as read:
        page = open_page(read, draft_id, sent.get("file", ""))
        line = page.line(sent.get("step", ""))
        form = page.condition(line, place)
        if form is None:
            return _to_step(draft_id, page.file, line.step.id)
        bound = form.submit(request.form.to_dict(flat=False))
        if bound.errors:
            return page.asked(line, place, bound), 422
        text, otherwise = form.condition_in(bound.values)

    def change(steps: DiagramSteps, _sent: Sent) -> str:
        if place in line.step.asks:
            steps.assign(line.step.id, place, text)
        else:
            steps.rename(place, str(bound.values.get("name") or ""))
            steps.decide(place, text, otherwise=otherwise)
        return line.step.id

    onward = "processes.draft_condition" if bound.values.get("more") else "processes.draft_step"
    return _changed(draft_id, {**sent, "written": text}, Act(change, _l("Kept."), onward), form=bound)


@blueprint.post("/processes/drafts/<int:draft_id>/undo")
@requires_role(ADMINISTRATOR)
def undo_step(draft_id: int) -> Response:
    """Undo the latest change that was made from the list, or on another page about the draft's files."""
    revision = request.form.get("revision", 0, type=int)

    def undo(uow: UnitOfWork) -> str:
        changed = uow.drafts.files(draft_id)
        uow.drafts.undo(draft_id, revision=revision)
        return in_short(changes_of(uow, draft_id, uow.drafts.files(draft_id), changed))

    try:
        flash(_("Undone: %(what)s", what=transact(undo)), "done")
    except StateConflict:
        flash(_("This cannot be undone any more: the draft was changed in another way since."), "due")
    where, key = request.form.get("place", ""), request.form.get("key", "")
    if key and where == "decisions":  # which leads to all of them where it is gone
        return redirect(url_for("processes.draft_decision", draft_id=draft_id, decision=key, **origin()), code=303)
    with reading() as read:
        if where == "forms" and key in form_ids(read.drafts.files(draft_id)):
            return redirect(url_for("processes.draft_form", draft_id=draft_id, form=key, **origin()), code=303)
    place = _UNDONE_AT.get(where, "processes.draft_steps")
    return redirect(url_for(place, draft_id=draft_id, file=request.form.get("file")), code=303)


def _to_step(draft_id: int, file: str, step: str) -> Response:
    return redirect(url_for("processes.draft_step", draft_id=draft_id, file=file, step=step), code=303)


def _changed(draft_id: int, sent: Sent, act: Act, *, form: BoundForm | None = None) -> Response | tuple[str, int]:
    """Do a change if its step is as the page showed it; else say why not, with all that was typed still there."""
    revision, file = sent.get("revision", ""), sent.get("file", "")

    def change(uow: UnitOfWork) -> str:
        draft, files = uow.drafts.get(draft_id), uow.drafts.files(draft_id)
        name = chosen_diagram(files, file)
        steps = DiagramSteps(files[name], name)
        if str(draft.revision) != revision and sent.get("seen") not in {seal_of(one) for one in steps.steps()}:
            raise DraftChanged(revision=draft.revision)
        following = act.do(steps, sent)
        forms = PIECES[sent["piece"]].forms if act is ACTS["add"] else {}
        brought = {form: content for form, content in forms.items() if form not in files}
        uow.drafts.save(draft_id, {name: steps.written(), **brought}, revision=draft.revision, undoable=True)
        return following

    try:
        following = transact(change)
    except (DraftChanged, DraftNotEditable):
        refused, status = "", 409
    except ChangeRefused as error:
        refused, status = str(REFUSALS[str(error.facts["why"])]), 422
    except (DeploymentRejected, LimitExceeded):
        refused, status = str(_("This cannot be kept: the file is too large or holds no diagram.")), 422
    else:
        flash(str(act.done), "done")
        if following:
            asked = sent.get("condition") if act.onward == "processes.draft_condition" else None
            address = url_for(act.onward, draft_id=draft_id, file=file, step=following, condition=asked)
            return redirect(address, code=303)
        anchor = f"step-{sent['step']}" if sent.get("step") else None
        return redirect(url_for("processes.draft_steps", draft_id=draft_id, file=file, _anchor=anchor), code=303)
    with reading() as read:
        page = open_page(read, draft_id, file)
        return page.again(sent, refused=refused or page.faster(), form=form), status
