"""A small process that tests ship in several releases and customise as an office would."""

from __future__ import annotations

import json

from saanphaen.engine import Actor, DiagramSteps, with_layout
from tests.support.engine.bpmn import process
from tests.support.processes.statutory_step import FIRST, SECOND
from tests.support.web import GOVERNOR

STEPS = {"write": "ยกร่าง", "check": "ตรวจวงเงิน", "sign": "ลงนาม"}


def plan(*, fields=("title",), **days):
    """Return the files of the process. Each step is due after 5 days unless `days` says otherwise."""
    steps = process("plan", "จัดทำแผน").start()
    for key, name in STEPS.items():
        steps.user_task(key, name=name, groups=GOVERNOR, form="note", due=f"working-days:{days.get(key, 5)}")
    form = {"id": "note", "components": [{"type": "textfield", "key": key, "label": key} for key in fields]}
    return {"plan.bpmn": with_layout(steps.end("end").xml()), "note.form": json.dumps(form).encode()}


def ship(monkeypatch, files):
    """Make these files the only shipped process."""
    monkeypatch.setattr("saanphaen.workflows.processes.shipped.commands._shipped_releases", lambda: [("plan", files)])


def in_force(engine, key="plan"):
    with engine.reading() as read:
        return read.deployments.files(read.deployments.latest(key).id)


def days_of(files):
    steps = {step.id: step for step in DiagramSteps(files["plan.bpmn"]).steps()}
    return [int(steps[key].settings["due"].strip('="').split(":")[1]) for key in STEPS]


def drafts_of(engine):
    with engine.reading() as read:
        return read.drafts.find()


def approve(engine, draft_id):
    """Let one administrator propose a draft and another approve it."""
    with engine.unit_of_work(Actor(FIRST)) as uow:
        draft = uow.drafts.get(draft_id)
        if draft.state == "editing":
            draft = uow.proposals.propose(draft_id, revision=draft.revision, note="ปรับ")
    with engine.unit_of_work(Actor(SECOND)) as uow:
        uow.proposals.approve(draft_id, revision=draft.revision)


def with_renamed_task(files, key, name):
    """Rename the first user task of a process."""
    diagram = DiagramSteps(files[f"{key}.bpmn"])
    diagram.rename(next(step.id for step in diagram.steps() if step.settings.get("form")), name)
    return {**files, f"{key}.bpmn": diagram.written()}


def without_contracts(monkeypatch):
    """Let shipped processes be deployed with any steps, as the releases before the contracts did."""
    monkeypatch.setattr("saanphaen.workflows.processes.deploy_rules.declared_steps.breaches", lambda _paths: ())
