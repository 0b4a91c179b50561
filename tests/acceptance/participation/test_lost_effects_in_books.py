"""Reverting to the plan book that was consulted on marks opinion effects that cite the amended book as lost."""

import io

import pytest
from sqlalchemy import delete

from saanphaen.engine import RepairRefused
from saanphaen.workflows.participation.opinions.answers.effects import add_effect
from saanphaen.workflows.participation.opinions.answers.lost_effects import explain_losses
from saanphaen.workflows.participation.opinions.answers.report import answer_rows
from saanphaen.workflows.participation.opinions.errors import EffectsLost
from saanphaen.workflows.participation.opinions.models import LossReason
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.models import Effect
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import A_PDF, MEETING
from tests.support.participation.answers import answer_all
from tests.support.participation.consultation_steps import (
    ACCEPTED,
    PLAN,
    UNIT,
    day_ahead,
    invite,
    meet,
    to_the_announcement,
)
from tests.support.processes.skipped_steps import leave_out


def status(story, edition=None):
    with story.engine.reading() as read:
        return answer_rows(read.session, get_round(read.session, PLAN), edition=edition)[0].effects[0][1]


def explain(story):
    with story.engine.unit_of_work() as uow:
        round_ = get_round(uow.session, PLAN)
        explain_losses(uow, round_, answer_rows(uow.session, round_)[0].id, "ใช้ร่างเดิมตามมติ", edition=1)


def forget_reasons(story):
    with story.engine.unit_of_work() as uow:
        uow.session.execute(delete(LossReason))


@pytest.mark.both_databases
def test_neither_a_repair_nor_the_announcement_passes_a_loss_without_a_reason(story):
    invite(story)
    meet(story, "ขอฝาย")
    answer_all(story.engine, PLAN, ACCEPTED)
    story.do("answer", unit=UNIT)
    with story.engine.unit_of_work() as uow:
        attach_file(uow, PLAN, story.store.put(io.BytesIO(A_PDF + b"%new\n")), name="แผน.pdf", role=FileRole.PLAN)
    story.do("amend_draft", {"edition": 2}, unit=UNIT)
    story.publish(UNIT)
    story.do("committee_resolution", MEETING, "return", unit=UNIT, comment="ใช้ร่างเดิม")
    explain(story)
    story.do("amend", {"edition": 1}, unit=UNIT, comment="ตามมติ")
    forget_reasons(story)
    with pytest.raises(RepairRefused, match="published effects"):
        leave_out(story, "committee_resolution", UNIT)
    explain(story)
    to_the_announcement(story)
    forget_reasons(story)
    with pytest.raises(EffectsLost):
        story.do("announce", {"announced_on": day_ahead(story, 0)}, unit=UNIT)
    explain(story)
    story.do("announce", {"announced_on": day_ahead(story, 0)}, unit=UNIT)

    found = status(story)
    assert (found.state, found.edition, found.is_approved, story.engine.incidents()) == ("reverted", 1, True, [])


def test_a_project_entered_after_a_consultation_on_a_book_is_not_confirmed_as_a_change(story):
    invite(story)
    meet(story, "ขอฝาย")
    answer_all(story.engine, PLAN, ACCEPTED)
    story.do("answer", unit=UNIT)
    with story.engine.unit_of_work() as uow:
        uid, round_ = commands.add(uow, PLAN, Project(name="ฝายแม่วัง")).item.uid, get_round(uow.session, PLAN)
        add_effect(uow, round_, Effect(group_id=answer_rows(uow.session, round_)[0].id, kind="changed", uid=uid))
    story.do("amend_draft", {"edition": 2}, unit=UNIT)
    story.publish(UNIT)

    assert status(story).state == "present"
