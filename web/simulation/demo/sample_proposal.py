"""A proposal that waits for the second administrator: a legal review that makes plans miss the submission date."""

from __future__ import annotations

import json
from typing import Final

from saanphaen.engine import Actor, DiagramSteps, Draft, ProcessEngine, form_ids
from saanphaen.web.simulation.demo.people import ADMINISTRATOR
from saanphaen.workflows.core.calendar.late_choice import LateAction, LateChoice
from saanphaen.workflows.deadlines.analytics import refresh
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.translations.custom import save_translations
from saanphaen.workflows.processes.step_edits import Edit, NewStep, insert_step

_DIAGRAM: Final = "provincial-plan.bpmn"
_REVIEW: Final = NewStep(
    name="ตรวจสอบทางกฎหมาย",
    role="province_office_head",
    due="working-days:60",
    approval=True,
    if_late=LateChoice(LateAction.PASS, "deputy_governor"),
)
# Saanphaen does not translate what users write, so the title and the note are in both languages.
_TITLE: Final = "เพิ่มการตรวจสอบทางกฎหมาย · Add a legal review"
_NOTE: Final = (
    "ให้ตรวจสอบทางกฎหมายภายใน 60 วันทำการ ก่อนผู้ว่าราชการจังหวัดลงนาม · "
    "Allow 60 working days for a legal review before the governor signs."
)
_OPINION_FIELD: Final = {
    "id": "legal_opinion",
    "type": "filepicker",
    "key": "legal_opinion",
    "label": "บันทึกความเห็นทางกฎหมาย",
}


def add_sample_proposal(engine: ProcessEngine) -> Draft:
    """Insert the review before the governor's signature, and propose it as the first administrator."""
    refresh(engine)  # so that the proposal's page has observed durations before the worker first runs
    with engine.unit_of_work(Actor(ADMINISTRATOR, capacity=ADMIN, groups=frozenset({ADMIN}))) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title=_TITLE)
        edit = insert_step(uow.drafts.files(draft.id), _DIAGRAM, _REVIEW, before="sign_submission")
        draft = uow.drafts.save(draft.id, _with_opinion_field(edit), revision=draft.revision)
        english = {_REVIEW.name: "Legal review", _OPINION_FIELD["label"]: "Legal opinion"}
        save_translations(uow.session, english, actor=uow.actor, now=uow.now)
        return uow.proposals.propose(draft.id, revision=draft.revision, note=_NOTE)


def _with_opinion_field(edit: Edit) -> dict[str, bytes | None]:
    """Return the edit's changes with an upload field in the review's form."""
    diagram = DiagramSteps(edit.files[_DIAGRAM], _DIAGRAM)
    review = next(step for step in diagram.steps() if step.id == edit.step)
    diagram.bring(review.id, _OPINION_FIELD["key"], before="")
    form_file = form_ids(edit.files)[review.settings["form"]]
    form = json.loads(edit.files[form_file])
    form["components"].append(_OPINION_FIELD)
    return {
        **edit.changes,
        _DIAGRAM: diagram.written(),
        form_file: json.dumps(form, ensure_ascii=False, indent=2).encode(),
    }
