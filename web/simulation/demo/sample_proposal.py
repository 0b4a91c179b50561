"""A proposal that waits for the second administrator: a legal review that makes plans miss the submission date."""

from __future__ import annotations

from typing import Final

from engine import Actor, Draft, ProcessEngine
from web.simulation.demo.people import ADMINISTRATOR
from workflows.deadlines.analytics import refresh
from workflows.organization.roles import ADMIN
from workflows.organization.translations.custom import save_translations
from workflows.processes.step_edits import NewStep, insert_step

_REVIEW: Final = NewStep(name="ตรวจสอบทางกฎหมาย", role="province_office_head", due="working-days:60", approval=True)
# Saanphaen does not translate what users write, so the title and the note are in both languages.
_TITLE: Final = "เพิ่มการตรวจสอบทางกฎหมาย · Add a legal review"
_NOTE: Final = (
    "ให้ตรวจสอบทางกฎหมายภายใน 60 วันทำการ ก่อนผู้ว่าราชการจังหวัดลงนาม · "
    "Allow 60 working days for a legal review before the governor signs."
)


def add_sample_proposal(engine: ProcessEngine) -> Draft:
    """Insert the review before the governor's signature, and propose it as the first administrator."""
    refresh(engine)  # so that the proposal's page has observed durations before the worker first runs
    with engine.unit_of_work(Actor(ADMINISTRATOR, capacity=ADMIN, groups=frozenset({ADMIN}))) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title=_TITLE)
        edit = insert_step(uow.drafts.files(draft.id), "provincial-plan.bpmn", _REVIEW, before="sign_submission")
        draft = uow.drafts.save(draft.id, edit.changes, revision=draft.revision)
        save_translations(uow.session, {_REVIEW.name: "Legal review"}, actor=uow.actor, now=uow.now)
        return uow.proposals.propose(draft.id, revision=draft.revision, note=_NOTE)
