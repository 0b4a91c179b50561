"""Files of versions 1 and 2 stay readable, but settle nothing whose amount they lack.

The fixtures are the data that release 1.1.0 embedded in its PDFs. Lampang made the offers of `offer_projects`, the cluster
returned the coffee, accepted the road and referred the weir, and Lampang withdrew the road. Each step has both versions.
"""

from __future__ import annotations

from pathlib import Path

from saanphaen.workflows.plans.content.offers.events import Side
from tests.support.plans.negotiation_by_file import PROJECTS

FILES = Path(__file__).parents[2] / "fixtures" / "exchange_files_1.1.0"


def receive(mail, name, version, **choices):
    side = Side.RECEIVER if name == "answers" else Side.SENDER
    return mail.receive(side, (FILES / f"{name}-version-{version}.json").read_text("utf-8"), **choices)


def offer_projects(province):
    for number, uid in enumerate([*PROJECTS, "coffee"], 1):
        province.play("revise", uid, number)


def states(planner):
    return {uid: position[:2] for uid, position in planner.positions().items()}


def test_a_cluster_reads_both_versions_and_settles_nothing(mail):
    cluster = mail.planners[Side.RECEIVER]
    assert "Amounts not known" in receive(mail, "offers", 1)
    cluster.play("taken", "road")
    cluster.play("declined", "weir")

    assert "It is recorded as withdrawn." in receive(mail, "withdrawal", 1)
    assert states(cluster)["road"] == ("withdrawn", "taken")
    assert "Withdrawn offer" not in receive(mail, "withdrawal", 2)
    assert states(cluster) == {
        "road": ("withdrawn", "taken"),
        "weir": ("proposed", "declined"),
        "coffee": ("revised", "open"),
    }
    assert (cluster.figures("road")[1:], cluster.settled()) == ((2, None), [])


def test_a_planner_can_say_that_version_1_only_left_an_answered_offer_out(mail):
    cluster = mail.planners[Side.RECEIVER]
    receive(mail, "offers", 2)
    cluster.play("taken", "road")

    assert "It is not recorded as withdrawn." in receive(mail, "withdrawal", 1, still_offered=("road",))
    assert states(cluster)["road"] == ("proposed", "taken")


def test_version_2_completes_the_answers_of_version_1_and_repeats_none(mail):
    province = mail.planners[Side.SENDER]
    offer_projects(province)
    mail.write(Side.SENDER)

    assert "Not recorded, because the file has version 1" in receive(mail, "answers", 1)
    assert [state for _position, state in states(province).values()] == ["open", "taken", "declined"]
    assert list(province.tasks()) == ["disagreement"]
    province.play("acknowledge", "road")

    assert "Amounts not known" in receive(mail, "answers", 2)
    assert [state for _position, state in states(province).values()] == ["returned", "taken", "referred"]
    assert sorted(province.tasks()) == ["returned", "unsent"]
    with province.office.engine.reading() as read:
        road = province.proposals(read)["road"]
        assert (road.answer in road.restated, road.current.row.turn) == (True, 1)
    province.play("mark", "road")
    assert (province.figures("road"), "road" in province.settled()) == ((2, None, 0), False)
