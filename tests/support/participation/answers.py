"""Shortcuts that answer a round's opinions, and variants of the consultation diagram."""

from __future__ import annotations

from dataclasses import replace
from itertools import cycle
from pathlib import Path

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.participation.opinions.process.legacy_answers_form import rows_to_answer, store_form_answers
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.simulation.replay.opinion_answers import record_missing_effects
from tests.support.participation.opinions import CHAPTER, uid_of
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.writing import chapter, content_of

FIXTURES = Path(__file__).parents[2] / "fixtures"
REPORT = f"/p/TH-52/{CYCLE}/1/report"


def answer_all(engine: ProcessEngine, key: str, *answers: tuple[str, str]) -> None:
    """Give the open opinions of a round these dispositions and reasons in turn."""
    with engine.unit_of_work() as uow:
        round_ = get_round(uow.session, key)
        pairs = zip(rows_to_answer(uow.session, round_), cycle(answers))
        rows = [{"id": row["id"], "disposition": how, "reason": why} for row, (how, why) in pairs]
        store_form_answers(uow.session, round_, rows, by=uow.actor.id, now=uow.now)


def with_effects(engine: ProcessEngine, key: str) -> None:
    with engine.unit_of_work() as uow:
        record_missing_effects(uow, key)


def single_form_consultation() -> dict[str, bytes]:
    """Return the released diagram of a consultation, with the last forms that it ran with."""
    files = bundle("consultation")
    del files["consultation-publish.form"]
    return files | {
        "consultation.bpmn": (FIXTURES / "releases/1a77777/files/consultation-1/consultation.bpmn").read_bytes(),
        "consultation-answers.form": (FIXTURES / "answers-in-rows.form").read_bytes(),
    }


def consultation_without_answering() -> dict[str, bytes]:
    """Return a consultation whose flows bypass answering and publishing."""
    files = bundle("consultation")
    drawn = files["consultation.bpmn"].replace(b"=opinion_count = 0", b"=opinion_count != null")
    drawn = drawn.replace(b">=must_amend<", b">=must_amend = true<")
    return files | {"consultation.bpmn": drawn.replace(b".close_answers", b".count_opinions")}


def write_chapter(product, weirs):
    item = content_of(product).items[uid_of(product, CHAPTER)]
    with product.engine.unit_of_work() as uow:
        body = replace(chapter(CHAPTER, f"จังหวัดมีฝาย {weirs} แห่ง", "หน้าแล้งน้ำไม่พอใช้"), writer="ภายใน")
        commands.change(uow, LAMPANG, item.uid, body, revision=item.revision)


def to_amending(product):
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
    product.act(LAMPANG, "answer")
