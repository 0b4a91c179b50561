"""Quorums, vote totals and pasted lists of seats."""

import pytest

from saanphaen.workflows.participation.committees.errors import NobodyInFavour, NotCarried, VotesDiffer
from saanphaen.workflows.participation.committees.quorum_and_votes import (
    Quorum,
    Rules,
    Share,
    Votes,
    check_votes,
    count_quorum,
)
from saanphaen.workflows.participation.committees.seats import read_seats

SEATS = dict(enumerate(["present"] * 3 + ["represented", "left", "absent", "absent"], 1))


@pytest.mark.parametrize(
    ("rules", "recused", "expected"),
    [
        (Rules(), (), (4, 4)),
        (Rules(), (2,), (3, 3)),
        (Rules(), (2, 3), (2, 3)),
        (Rules(), SEATS, (0, 1)),
        (Rules(recusal_lowers_total=False), (2,), (3, 4)),
        (Rules(representatives_count=False), (), (3, 4)),
        (Rules(Share.MAJORITY), (2,), (3, 4)),
        (Rules(Share.TWO_THIRDS), (), (4, 5)),
    ],
)
def test_the_quorum_follows_the_settings(rules, recused, expected):
    quorum = count_quorum(rules, SEATS, recused)
    assert (len(quorum.voters), quorum.needed) == expected


@pytest.mark.parametrize(
    ("rules", "votes", "error"),
    [
        (Rules(), Votes(3, 0), VotesDiffer),
        (Rules(), Votes(5, -1), VotesDiffer),
        (Rules(), Votes(2, 2), NotCarried),
        (Rules(), Votes(0, 0, 4, casting=True), NobodyInFavour),
        (Rules(), Votes(1, 2, 1, casting=True), NotCarried),
        (Rules(casting_vote=False), Votes(2, 2, casting=True), NotCarried),
    ],
)
def test_votes_must_add_up_and_carry(rules, votes, error):
    with pytest.raises(error):
        check_votes(rules, Quorum((1, 2, 3, 4), 6, 3), votes)


@pytest.mark.parametrize(
    "pasted",
    [
        "นายกเทศมนตรี | นายกมล ดี\nประธานหอการค้า",
        "๑. นายกเทศมนตรี\tนายกมล ดี\tประธานกรรมการ\r\n\r\n(๒) ประธานหอการค้า   กรรมการและเลขานุการ\r\n",
        'ที่\tชื่อ\tตำแหน่ง\n1.1\t"นายกมล\nดี"\tนายกเทศมนตรี\n1.2\t-\tประธานหอการค้า',
    ],
)
def test_seats_are_read_as_orders_list_them(pasted):
    assert read_seats(pasted) == [("นายกเทศมนตรี", "นายกมล ดี"), ("ประธานหอการค้า", "")]
