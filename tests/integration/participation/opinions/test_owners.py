"""An agency gets one task for its assigned opinion groups, and can return those that it does not answer."""

import pytest

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.participation.opinions.answers import agency_tasks, groups
from saanphaen.workflows.plans.states import Disposition
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.participation.opinions import enter_opinions, group_opinions, round_transaction
from tests.support.plans.writing import WRITERS

AGENCY, NO = agency_position("TH-52"), groups.GroupAnswer(Disposition.DECLINED, "อยู่ในเขตป่า")


def given(product, *topics, days=3):
    made = [group_opinions(product, topic, enter_opinions(product, f"ขอ{topic}")) for topic in topics]
    with round_transaction(product) as (uow, round_):
        for group in made:
            agency_tasks.assign_group(uow, round_, group, position=AGENCY, due=product.day(days), request="โปรดสำรวจ")
    return made


def tasks(product):
    return product.engine.tasks(process_id="opinion-answers")


def test_an_office_answers_its_own_and_gives_the_rest_back_with_a_reason(hearing):
    weir, _road = given(hearing, "ฝาย", "ถนน")
    other, clerk = group_opinions(hearing, "ตลาด", enter_opinions(hearing, "ขอตลาด")), hearing.holder(AGENCY).actor
    (task,) = tasks(hearing)
    assert hearing.engine.task(task.id).variables["request"] == "ฝาย: โปรดสำรวจ\nถนน: โปรดสำรวจ"
    with round_transaction(hearing, AGENCY) as (uow, round_):
        assert groups.answer_group(uow, round_, weir, NO) == 1
        with pytest.raises(NotAuthorized):
            groups.answer_group(uow, round_, other, NO)

    for sent in ({"comment": "ตอบแล้ว"}, {"gives_back": True}):
        with pytest.raises(agency_tasks.GroupsUnanswered):
            hearing.engine.complete(task.id, sent, clerk)
    hearing.engine.complete(task.id, {"gives_back": True, "comment": "ถนนเป็นของแขวง"}, clerk)

    with round_transaction(hearing) as (uow, round_):
        owner = agency_tasks.assigned_offices(uow, round_)[AGENCY]
    assert (owner.task, owner.groups, owner.unanswered) == (None, 1, 0)
    assert "คืนความเห็น 1 เรื่อง" in hearing.browser(hearing.holder(WRITERS).actor.id).get("/notifications").text


def test_the_task_ends_with_the_last_group_and_with_the_round(hearing):
    made = [*given(hearing, "ฝาย"), *given(hearing, "ถนน", days=8)]
    for group in made:
        assert [task.due_at.date() for task in tasks(hearing)] == [hearing.day(8)]
        with round_transaction(hearing) as (uow, round_):
            agency_tasks.unassign_group(uow, round_, group)
    assert not tasks(hearing)
    with pytest.raises(agency_tasks.GivingRefused):
        given(hearing, "ฝาย", days=-1)

    given(hearing, "ฝาย")
    with round_transaction(hearing) as (uow, round_), uow.as_system():
        assert agency_tasks.TasksOfEndedRounds().earliest(uow.session) is None
        round_.consultation.answered_at = uow.now
    hearing.engine.run_due()
    assert not tasks(hearing)
