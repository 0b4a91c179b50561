"""Agreements, their tasks, and the totals of what partners promise and deliver."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import delete

from saanphaen.engine import NotAuthorized
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.budget.ledger.models import YearEvent
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.participation.partnerships import commands, deliveries, errors, offers, queries
from saanphaen.workflows.participation.partnerships.models import Commitment, Offer, Partnership, PartnershipEvent
from saanphaen.workflows.simulation.replay.participation import partnerships as replay
from tests.support.budget.project_changes import ANSWERS, ChangeOffice
from tests.support.participation.partnerships import deliver, offered, pledge, proof, proposed, recorded, terms

UNIT = "TH-55"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ChangeOffice(database_url, tmp_path)) as office:
        yield office


def acting(office, person="planner"):
    return office.engine.unit_of_work(office.actor(person))


def steps(office):
    return sorted(one.element_id for one in office.engine.tasks() if one.process_id.startswith(("partner", "support")))


def totals(office, about=None):
    with office.engine.reading() as read:
        return [one[:3] for one in queries.totals_of(read.session, queries.in_signed_agreement(UNIT, about))]


def test_a_proposal_counts_only_after_the_resolution_and_the_signature(office):
    with acting(office) as uow:
        made = proposed(uow, UNIT)
    with pytest.raises(errors.PartnershipChanged), acting(office) as uow:
        commands.sign(uow, made.id, proof(uow))
    for outcome, following in (("return", "revise_partnership"), ("approve", "record_agreement")):
        office.answer(office.task("committee_decision"), "secretary", outcome)
        with pytest.raises(errors.RecordMissing):
            office.do("planner", following)
        with acting(office) as uow:
            commands.resubmit(uow, made.id, terms(uow, pledge(uow, amount=700)))
        assert steps(office) == ["committee_decision"]
    office.answer(office.task("committee_decision"), "secretary")
    assert totals(office) == []
    replay.sign(office.engine, made.id, office.actor("planner"))
    assert (totals(office), steps(office)) == ([(False, 700, 0)], ["follow_commitment"])
    replay.deliver_and_close(office.engine, made.id, office.actor("planner"))
    assert (totals(office), steps(office)) == ([(False, 700, 700)], [])


def test_a_resolution_can_be_undone_and_a_rejection_ends_the_proposal(office):
    _, waiting = replay.propose(office.engine, UNIT, office.actor("planner"))
    with acting(office, "secretary") as uow, uow.reopenings.keeping(waiting.id):
        uow.tasks.complete(waiting.id, ANSWERS, outcome="approve")
    with acting(office, "secretary") as uow:
        uow.reopenings.reopen(waiting.id, reason="กดผิด")
    assert office.rows(Partnership)[0].state == "proposed"
    office.answer(office.task("committee_decision"), "secretary", "reject")
    assert (office.rows(Partnership)[0].state, steps(office)) == ("rejected", [])


def test_totals_keep_projects_and_kinds_apart_and_leave_the_ledger_alone(office):
    before = office.money(), len(office.rows(YearEvent))
    with acting(office) as uow:
        shares = [pledge(uow, about=uid, amount=amount) for uid, amount in (("road", 300), ("water", 200))]
        shares.append(pledge(uow, about="road", amount=50, in_kind=True))
        made = recorded(uow, UNIT, *shares)
        assert recorded(uow, UNIT, *shares) is made
        deliver(uow, made, 100)
        deliver(uow, made, row=2)
    assert totals(office) == [(False, 500, 100), (True, 50, 50)]
    assert totals(office, ["water"]) == [(False, 200, 0)]
    assert len({one.partner_code for one in office.rows(Commitment)}) == 1
    assert (office.money(), len(office.rows(YearEvent))) == before


@pytest.mark.both_databases
def test_the_owner_is_reminded_and_a_withdrawn_delivery_reopens_its_task(office):
    with acting(office) as uow:
        made = recorded(uow, UNIT, pledge(uow, days=14, owner="TH-55-A1"))
    following = office.task("follow_commitment")
    assert list(following.candidate_groups) == ["agency@TH-55-A1"]
    assert day_of(following.due_at) == made.commitments[0].due_on
    for days in (12, 11):  # to a working day, because no reminder is sent on a holiday
        office.clock.advance(days=days)
        office.engine.run_due()
    with office.engine.reading() as read:
        assert queries.late_count(read.session, UNIT, day_of(read.now)) == 1
    assert any("agency" in str(one.told) for one in office.rows(DeadlineEvent, DeadlineEvent.rung.is_not(None)))
    with pytest.raises(errors.RecordMissing):
        office.answer(following, "agency")
    with acting(office, "agency") as uow:
        entry = deliver(uow, made)
    assert steps(office) == ["close_partnership"]
    with acting(office, "agency") as uow:
        deliveries.withdraw_delivery(uow, made.id, entry.id, "บันทึกผิด")
    assert (totals(office), steps(office)) == ([(False, 500_000_00, 0)], ["follow_commitment"])
    with acting(office) as uow:
        deliver(uow, made)
    assert steps(office) == ["close_partnership"]


def test_a_correction_moves_the_task_and_closing_keeps_what_was_promised(office):
    with acting(office) as uow:
        made = recorded(uow, UNIT, pledge(uow), pledge(uow, amount=5))
        deliver(uow, made, 100)
        later = pledge(uow, days=91, amount=900, id=made.commitments[0].id)
        commands.correct(uow, made.id, terms(uow, later), proof(uow), "แก้ไขข้อตกลง")
    assert day_of(office.task("follow_commitment").due_at) == later.due_on
    assert "500,000" in office.rows(PartnershipEvent, PartnershipEvent.action == "corrected")[0].detail
    with acting(office) as uow:
        commands.close(uow, made.id, "ภาคีเลิกกิจการ")
    assert (totals(office), steps(office)) == ([(False, 900, 100)], [])
    assert [one.state for one in office.engine.instances(process_id="partnership")] == ["completed"]
    with acting(office) as uow:
        commands.reopen(uow, made.id, "ปิดผิดรายการ")
    assert steps(office) == ["follow_commitment"]


def test_refusals_change_nothing(office):
    with acting(office) as uow:
        made, paper = recorded(uow, UNIT), proof(uow)
        deliver(uow, made, 100)
    ids = made.id, made.commitments[0].id
    for code, act in (
        ("more_than_promised", lambda uow: deliver(uow, made, 500_000_00)),
        ("amount_invalid", lambda uow: deliver(uow, made, -1)),
        ("proof_missing", lambda uow: deliveries.deliver(uow, *ids, replace(paper, reference=" "))),
        ("future", lambda uow: deliveries.deliver(uow, *ids, replace(paper, day=dt.date.max))),
        ("changed", lambda uow: deliveries.deliver(uow, *ids, paper, 100, seen="earlier")),
        ("has_deliveries", lambda uow: commands.withdraw(uow, made.id, "ผิด")),
        ("has_deliveries", lambda uow: commands.correct(uow, made.id, terms(uow), paper, "ผิด")),
        ("entry_invalid", lambda uow: recorded(uow, UNIT, pledge(uow, about="unknown"))),
        ("entry_invalid", lambda uow: recorded(uow, UNIT, pledge(uow, owner="TH-52"))),
    ):
        with pytest.raises(DomainError) as refused, acting(office) as uow:
            act(uow)
        assert refused.value.code.endswith(code)
    for person, error in (("governor", NotAuthorized), ("agency", errors.PartnershipNotFound)):
        with pytest.raises(error), acting(office, person) as uow:
            deliver(uow, made)
    assert totals(office) == [(False, 500_000_00, 100)]


def test_a_withdrawn_agreement_has_no_tasks_and_no_totals(office):
    with office.engine.unit_of_work() as uow:
        commands.withdraw(uow, recorded(uow, UNIT).id, "บันทึกซ้ำ")
        commands.withdraw(uow, proposed(uow, "NU1").id, "ภาคีถอนตัว")
    assert (totals(office), steps(office)) == ([], [])


@pytest.mark.both_databases
def test_offers_are_limited_and_only_waiting_ones_outlast_retention(office, monkeypatch):
    monkeypatch.setattr(offers, "MAX_TASKS", 2)
    monkeypatch.setattr(offers, "MAX_HELD", 1)
    with office.engine.unit_of_work() as uow:
        first, _, _ = (offered(uow, UNIT, key) for key in "abc")
        with pytest.raises(errors.TooManyOffers):
            offered(uow, UNIT, "d")
        tomorrow = uow.now + dt.timedelta(1)
    office.answer(office.task_of(first), "planner")
    assert {one.key: one.state for one in office.rows(Offer)} == {"a": "declined", "b": "waiting", "c": "held"}
    assert {one.key for one in office.rows(Offer, offers.expired_offers(tomorrow))} == {"a", "c"}


def test_a_late_commitment_is_escalated_no_further_than_the_governor(office):
    with acting(office) as uow:
        recorded(uow, UNIT, pledge(uow, days=1))
    office.clock.advance(days=21)
    office.engine.run_due()
    (clock,) = office.rows(TaskDeadline, TaskDeadline.process_id == "partner-commitment")
    levels = office.rows(DeadlineEvent, DeadlineEvent.clock_id == clock.id, DeadlineEvent.rung.is_not(None))
    assert (levels[-1].rung, clock.next_at) == (3, None)
    # The governor has heard as the planner's superior, and is not told again.
    assert [level.rung for level in levels if "governor" in level.told] == [1]


def test_the_planners_follow_up_for_an_office_whose_staff_have_no_account(office):
    with acting(office) as uow:
        uow.session.execute(delete(Account).filter_by(person_id="agency"))
        recorded(uow, UNIT, pledge(uow, owner="TH-55-A1"))
    assert list(office.task("follow_commitment").candidate_groups) == ["province_strategy@TH-55"]


@pytest.mark.parametrize("estimates", [(0, 80_000_00), (50_000_00, 80_000_00), (80_000_00, 50_000_00)])
def test_help_in_kind_that_has_all_arrived_follows_a_corrected_estimate(office, estimates):
    first, corrected = estimates
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        partnership = recorded(uow, office.unit, pledge(uow, in_kind=True, amount=first))
        deliver(uow, partnership)
        changed = pledge(uow, in_kind=True, amount=corrected, id=partnership.commitments[0].id)
        commands.correct(uow, partnership.id, terms(uow, changed), proof(uow), "ประเมินมูลค่าใหม่")

        (total,) = queries.totals_of(uow.session, queries.in_signed_agreement(office.unit))
        assert (total.promised, total.delivered, total.fulfilled_count) == (corrected, corrected, 1)


def test_a_signed_agreement_is_not_recorded_again_in_other_words(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        recorded(uow, office.unit)
        recorded(uow, office.unit, pledge(uow, partner="มูลนิธิสมมติ"))
    with pytest.raises(errors.AgreementExists), office.engine.unit_of_work(office.actor("planner")) as uow:
        recorded(uow, office.unit, pledge(uow, description="สมทบค่าอุปกรณ์"), is_public=False)

    assert len(office.rows(Partnership)) == 2


@pytest.mark.parametrize("change", [{"partner": "มูลนิธิสมมติ"}, {"description": "สมทบค่าอุปกรณ์"}])
def test_the_follow_up_task_names_the_corrected_commitment(office, change):
    with acting(office) as uow:
        partnership = recorded(uow, UNIT)
        changed = pledge(uow, id=partnership.commitments[0].id, **change)
        commands.correct(uow, partnership.id, terms(uow, changed), proof(uow), "พิมพ์ผิด")

    assert steps(office) == ["follow_commitment"]
    with office.engine.reading() as read:
        case = read.instances.get(office.task("follow_commitment").instance_id)
    assert f"{changed.partner}: {changed.description}" in case.business_key
