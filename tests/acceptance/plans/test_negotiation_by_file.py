"""Two installations that lose, repeat and delay files end where one shared installation does."""

from __future__ import annotations

import random
from contextlib import closing
from itertools import product

import pytest

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile
from saanphaen.workflows.processes.bindings.binding import stop_instance
from tests.support.plans.negotiation_by_file import OTHER, PROJECTS, Planner
from tests.support.plans.proposals import propose_for_office
from tests.support.plans.random_negotiations.histories import RandomHistories
from tests.support.plans.random_negotiations.whose_money import RandomNegotiations
from tests.support.random_actions import Action
from tests.support.speedups.sampling import rounds

MOVES = {
    Side.SENDER: ["revise", "revise", "withdraw", "unfund", "mark", "mark", "raise", "acknowledge"],
    Side.RECEIVER: ["taken", "taken", "merged", "returned", "referred", "declined", "remove", "acknowledge"],
}


def test_any_command_keeps_one_rule_of_whose_money_a_project_is(tmp_path):
    with closing(RandomNegotiations(tmp_path)) as negotiations:
        for seed in range(rounds(3, 20)):
            negotiations.search(seed)
    assert negotiations.accepted["mark"]


def test_settled_money_is_requested_once_through_cuts_lost_files_and_restores(tmp_path):
    with closing(RandomHistories(tmp_path)) as histories:
        for seed in range(rounds(5, 40)):
            histories.search(seed)
    on_plans = "answer", "cut", "move", "press", "sign_or_return", "total", "agree"
    on_files = "exchange", "lose_file", "deliver_again", "cross_files", "restore"
    assert [name for name in (*on_plans, *on_files) if not histories.accepted[name]] == []


def test_accepting_a_returned_offer_as_offered_gives_up_the_cut(tmp_path):
    actions = [
        Action("answer", ("road", "taken")),
        Action("cut", ("road", 0, 50)),
        Action("answer", ("road", "returned")),
        Action("answer", ("road", "taken as offered")),
    ]
    with closing(RandomHistories(tmp_path)) as histories:
        histories.play(actions)  # Each answer checks the share that it leaves.
    assert histories.accepted == {"answer": 3, "cut": 1}


@pytest.mark.parametrize("game", range(rounds(1, 12)))
def test_random_negotiations_end_the_same_on_two_servers_as_on_one(install, mail, game):
    chance = random.Random(game)
    office = install("NU1", member="TH-52")
    shared = {Side.SENDER: Planner(office, Side.SENDER, "member"), Side.RECEIVER: Planner(office, Side.RECEIVER)}
    separate = mail.planners
    projects = [*PROJECTS, "market", "school"]
    for planners in (shared, separate):
        planners[Side.SENDER].add_projects(projects[len(PROJECTS) :])
        for uid in projects:
            planners[Side.SENDER].play("revise", uid)
    mail.send(Side.SENDER)

    # Each project has its own negotiation. A side moves in all of them in its turn, so that they share files.
    turns = [Side.RECEIVER, Side.SENDER] * 3 + chance.choices(list(Side), k=3)
    for number, (side, uid) in enumerate(product(turns, projects), 2):
        move = chance.choice(MOVES[side])
        # One server cannot replay a move that was made in ignorance of the other side's.
        if separate[side].events(uid, OTHER[side]) != separate[OTHER[side]].events(uid, OTHER[side]):
            mail.send(OTHER[side])
        for planners in (shared, separate):
            planners[side].play(move, uid, number)
            if side is Side.RECEIVER:
                planners[side].assert_money_counts_once()
        if uid == projects[-1]:
            mail.misbehave(side, chance)
    mail.settle()
    for side in Side:
        assert (separate[side].positions(), separate[side].tasks()) == (shared[side].positions(), shared[side].tasks())

    for number in range(50, 70):  # These moves cross in the mail.
        side = chance.choice(list(Side))
        separate[side].play(chance.choice(MOVES[side]), chance.choice(PROJECTS), number)
        mail.misbehave(side, chance)
    mail.settle()
    assert separate[Side.SENDER].positions() == separate[Side.RECEIVER].positions()
    separate[Side.RECEIVER].assert_money_counts_once()
    disagrees = any(position[3][0] for position in separate[Side.SENDER].positions().values())
    assert ["disagreement" in separate[side].tasks() for side in Side] == [disagrees, False]


def test_tasks_ask_for_each_file_and_bring_a_declined_referral_back(mail):
    province, cluster = mail.planners.values()
    with province.office.engine.unit_of_work(province.actor) as uow:
        agency = add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th="โครงการชลประทานลำปาง")
        (offer_id,) = propose_for_office(uow, province.key, agency.code, ["ฝาย"])
        record_offer_answer(uow, province.key, offer_id, OfferReply(outcome="referred", reason="ร่วม", to_cluster=True))
    (uid,) = mail.send(Side.SENDER)
    cluster.play("declined", uid)
    (task,) = cluster.office.engine.tasks(element_id="settle_proposals")
    assert "/exchange" in cluster.office.browser("planner").get(f"/tasks/{task.id}").text
    mail.write(Side.RECEIVER)
    assert cluster.tasks() == {}
    office = province.office
    seal = mail.keys[Side.RECEIVER].fingerprint
    office.confirm(office.submit(ImportSealedFile(province.key, office.file(), mail.files[Side.RECEIVER][0], seal)))
    assert list(province.tasks()) == ["disagreement"]
    province.play("withdraw", uid)
    assert "unsent" in province.tasks()


def test_an_explained_task_to_send_a_file_returns_only_after_an_own_change(mail):
    province, cluster = mail.planners.values()
    engine = cluster.office.engine
    province.play("revise", "road")
    mail.send(Side.SENDER)
    cluster.play("declined", "road")
    (task,) = engine.tasks(element_id="settle_proposals")
    engine.complete(task.id, {"reason": "แจ้งทางหนังสือแล้ว"}, cluster.actor)

    province.play("revise", "weir")
    mail.send(Side.SENDER)
    engine.run_due()
    assert cluster.tasks() == {}

    cluster.play("declined", "weir")
    (task,) = engine.tasks(element_id="settle_proposals")
    with engine.unit_of_work(cluster.actor) as uow:
        stop_instance(uow, task.instance_id, "ยกเลิก")
    engine.run_due()
    assert list(cluster.tasks()) == ["unsent"]
