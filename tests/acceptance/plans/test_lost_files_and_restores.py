"""A province and its cluster notice a lost file or a restore of either side, and agree again."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from saanphaen.web.administration.restores.finish import finish_restore
from saanphaen.web.administration.restores.restore import record_recovery
from saanphaen.workflows.plans.content.models import ProposalTask
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.submitted_content import submit_content

PROVINCE, CLUSTER = Side.SENDER, Side.RECEIVER
with_any_restore = pytest.mark.parametrize("is_noted", [True, False], ids=["command", "snapshot"])


def offer(mail, uid, baht):
    mail.planners[PROVINCE].play("revise", uid, baht)
    return mail.tell(PROVINCE)


def agree(mail, uid):
    """Accept an offer and mark it as the cluster's money, with one file each way."""
    province, cluster = mail.planners.values()
    cluster.play("taken", uid)
    mail.tell(CLUSTER)
    province.play("mark", uid)
    mail.tell(PROVINCE)


def send_what_is_due(mail):
    """Follow the tasks to send a file, and return how many files that took."""
    for count in range(5):
        due = [side for side, planner in mail.planners.items() if "unsent" in planner.tasks()]
        if not due:
            return count
        mail.tell(due[0])
    raise AssertionError("The two offices keep asking each other for files.")


def assert_agreed(mail, **figures):
    for planner in mail.planners.values():
        assert {uid: planner.figures(uid) for uid in planner.settled()} == figures
        assert planner.tasks() == {}


def test_an_offer_is_settled_after_three_files_and_a_refusal_after_two(mail):
    province, cluster = mail.planners.values()
    province.play("revise", "weir", 9)
    offer(mail, "road", 4)
    cluster.play("declined", "weir")
    agree(mail, "road")

    assert [len(files) for files in mail.files.values()] == [2, 1]
    assert_agreed(mail, road=(4, 4, 0), weir=(9, 0, 9))
    province.play("unfund", "coffee")
    assert send_what_is_due(mail) == 0


def test_a_cut_travels_and_a_lost_file_brings_the_task_back(mail):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    agree(mail, "road")
    cluster.play("cut", "road", 3)
    assert "unsent" in cluster.tasks()
    mail.write(CLUSTER)
    assert "unsent" not in cluster.tasks()

    assert "File that the sender lacks" in mail.tell(PROVINCE)
    assert "unsent" in cluster.tasks()
    assert "The sender's draft requests 3 baht in 2028." in mail.tell(CLUSTER)
    assert [(planner.figures("road"), planner.settled()) for planner in (province, cluster)] == [((4, 3, 0), [])] * 2

    province.play("raise", "road", 3)
    assert send_what_is_due(mail) == 1
    assert_agreed(mail, road=(3, 3, 0))


def test_a_reason_for_sending_no_file_ends_with_the_next_cut(mail):
    cluster = mail.planners[CLUSTER]
    offer(mail, "road", 4)
    cluster.play("taken", "road")
    with cluster.office.engine.reading() as read:
        unsent = read.session.scalars(select(ProposalTask).filter_by(kind="unsent")).one().run
    (task,) = (task for task in cluster.office.engine.tasks() if task.instance_id == unsent)
    cluster.office.engine.complete(task.id, {"reason": "แจ้งทางหนังสือแล้ว"}, cluster.actor)
    assert "unsent" not in cluster.tasks()

    cluster.play("cut", "road", 3)

    assert "unsent" in cluster.tasks()


def test_a_file_that_only_crossed_needs_no_copy_once_the_partner_names_it(mail):
    cluster = mail.planners[CLUSTER]
    offer(mail, "road", 4)
    cluster.play("declined", "road")
    slow = mail.write(CLUSTER)
    mail.tell(PROVINCE)
    mail.deliver(CLUSTER, slow)
    mail.tell(PROVINCE)

    assert_agreed(mail, road=(4, 0, 4))


def test_a_withdrawal_is_not_settled_before_the_cluster_has_said_what_it_requests(mail):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    cluster.play("taken", "road")
    province.play("withdraw", "road")

    assert province.settled() == []


@with_any_restore
def test_the_answers_that_a_restored_cluster_has_forgotten_no_longer_count(mail, is_noted):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    backup = cluster.back_up()
    agree(mail, "road")
    mail.tell(CLUSTER)
    offer(mail, "weir", 9)
    cluster.restore(backup, is_noted=is_noted)
    assert ("unsent" in cluster.tasks()) == is_noted

    preview = mail.tell(CLUSTER)

    assert "The sender has forgotten: road\nAccepted into the plan · 4 baht" in preview
    assert "File that the sender has forgotten" in preview
    assert "File that the sender lacks" in preview
    assert (province.positions()["road"][1], province.settled()) == ("open", [])
    assert "data-forgotten" in province.office.browser("planner").get(f"/plans/{province.key}/offers/1").text
    assert send_what_is_due(mail) == 1
    assert province.positions() == cluster.positions()
    cluster.play("taken", "road")
    cluster.play("declined", "weir")
    assert send_what_is_due(mail) == 1
    assert_agreed(mail, road=(4, 4, 0), weir=(9, 0, 9))


def test_a_restored_cluster_is_told_which_offers_to_answer_again(mail):
    _province, cluster = mail.planners.values()
    offer(mail, "weir", 9)
    agree(mail, "weir")
    offer(mail, "road", 4)
    backup = cluster.back_up()
    agree(mail, "road")
    cluster.restore(backup)

    assert "Offers without an answer: road\nAnswers that you gave" in mail.tell(PROVINCE)


@with_any_restore
@pytest.mark.parametrize("first", list(Side))
def test_a_restored_province_regains_its_offers_from_the_cluster(mail, first, is_noted):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    backup = province.back_up()
    for uid, baht in (("road", 5), ("weir", 9)):
        offer(mail, uid, baht)
        agree(mail, uid)
    province.restore(backup, is_noted=is_noted)

    preview = mail.tell(first)

    if first is PROVINCE:
        assert "The sender has forgotten: weir\nProposal sent · 9 baht" in preview
        assert cluster.settled() == []
    else:
        assert "This system has forgotten: road\nRevision sent · 5 baht" in preview
    assert send_what_is_due(mail) <= 2
    assert province.positions() == cluster.positions()
    assert [planner.figures("road") for planner in (province, cluster)] == [(5, 5, 4)] * 2
    for uid, baht in (("road", 5), ("weir", 9)):
        province.play("raise", uid, baht)
    assert send_what_is_due(mail) == 1
    assert_agreed(mail, road=(5, 5, 0), weir=(9, 9, 0))


def test_a_position_that_a_province_takes_after_its_restore_stays_its_last(mail):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    backup = province.back_up()
    offer(mail, "road", 5)
    cluster.play("taken", "road")
    province.restore(backup)
    province.play("revise", "road", 6)

    mail.tell(CLUSTER)
    send_what_is_due(mail)

    assert province.positions() == cluster.positions()
    assert "forgotten" not in mail.tell(PROVINCE)
    agree(mail, "road")
    assert_agreed(mail, road=(6, 6, 0))


def test_nothing_is_settled_after_a_restore_until_the_partner_has_replied(mail):
    province = mail.planners[PROVINCE]
    offer(mail, "road", 4)
    agree(mail, "road")

    office = province.office
    with office.engine.unit_of_work() as uow:
        record_recovery(uow, office.settings.data_dir)

    assert finish_restore(office.engine, keep_sessions=office.settings.keep_sessions).exchanges == {office.key: ["NU1"]}
    assert province.settled() == []
    assert send_what_is_due(mail) == 2
    assert_agreed(mail, road=(4, 4, 0))


def test_a_province_that_has_submitted_since_its_last_file_passes_a_cut_back_to_the_cluster(mail):
    province, cluster = mail.planners.values()
    offer(mail, "road", 4)
    agree(mail, "road")
    with province.office.engine.unit_of_work() as uow:
        submit_content(uow, province.key, working_copy(uow, province.key).items.values())
        get_document(uow.session, province.key).state = "submitted"
    cluster.play("cut", "road", 3)

    assert send_what_is_due(mail) == 2
    assert (list(province.tasks()), list(cluster.tasks())) == ([], ["disagreement"])
