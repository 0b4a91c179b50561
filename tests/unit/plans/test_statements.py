import pytest

from saanphaen.workflows.plans.content.offers.events import Requested
from saanphaen.workflows.plans.content.offers.statements import Statement, Terms, compare

OFFERED = {2030: 8}
ACCEPTED = Terms(OFFERED, basis="accepted")
TWICE, UNFUNDED, ABOVE = "funded_twice", "funded_by_nobody", "above_agreed"


def stating(own, listed=None, **fields):
    return Statement(Requested.OWN if own else Requested.NOTHING, own, listed or {}, **fields)


@pytest.mark.parametrize(
    ("terms", "own", "listed", "cluster", "agreed", "kinds"),
    [
        (ACCEPTED, {}, OFFERED, OFFERED, OFFERED, ()),
        (ACCEPTED, OFFERED, {}, OFFERED, OFFERED, (TWICE,)),
        (ACCEPTED, OFFERED, OFFERED, OFFERED, OFFERED, (TWICE,)),
        (ACCEPTED, {}, OFFERED, {2030: 6}, OFFERED, (UNFUNDED,)),
        (ACCEPTED, {}, OFFERED, {2032: 8}, OFFERED, (UNFUNDED,)),
        (ACCEPTED, {}, OFFERED, {2030: 9}, OFFERED, (ABOVE,)),
        (ACCEPTED, {}, {2030: 6}, {2030: 6}, {2030: 6}, ()),
        (ACCEPTED, {2030: 2}, {2030: 6}, {2030: 6}, OFFERED, ()),
        (ACCEPTED, {2030: 2}, {}, {2030: 6}, OFFERED, ()),
        (ACCEPTED, {2030: 2}, OFFERED, {2030: 6}, OFFERED, (UNFUNDED,)),
        (ACCEPTED, OFFERED, {2032: 8}, {2032: 8}, OFFERED, (TWICE,)),
        (ACCEPTED, {}, {}, {}, OFFERED, (UNFUNDED,)),
        (Terms(OFFERED), OFFERED, {}, {}, OFFERED, ()),
        (Terms(OFFERED), {}, OFFERED, {}, OFFERED, (UNFUNDED,)),
        (Terms(OFFERED, is_declined=True), OFFERED, {}, {2030: 6}, OFFERED, (TWICE,)),
        (Terms({}), {}, {}, OFFERED, {}, (ABOVE,)),
        (Terms({}, is_pending=True), {}, OFFERED, {}, OFFERED, ()),
    ],
)
def test_the_two_requests_must_add_up_to_the_agreed_amount_in_each_year(*, terms, own, listed, cluster, agreed, kinds):
    comparison = compare(terms, stating(own, listed), stating(cluster))
    assert (comparison.agreed, comparison.disagreements) == (agreed, kinds)


@pytest.mark.parametrize(("basis", "agreed"), [("accepted", {2030: 6}), ("an earlier acceptance", OFFERED)])
def test_an_amount_that_was_agreed_later_holds_until_the_next_acceptance(basis, agreed):
    province = stating({}, {2030: 6}, agreed={2030: 6}, basis=basis)
    assert compare(ACCEPTED, province, stating({2030: 5})).agreed == agreed
    assert Statement.from_json(province.to_json()) == province


@pytest.mark.parametrize(("share", "kinds"), [("", ()), ("less", (UNFUNDED,))])
def test_a_report_without_amounts_settles_nothing(share, kinds):
    comparison = compare(ACCEPTED, stating({}, OFFERED), Statement(Requested.OWN, share=share))
    assert (comparison.is_known, comparison.disagreements) == (False, kinds)


@pytest.mark.parametrize(
    ("cluster", "years"), [({2030: 5, 2032: 3}, [2030, 2032]), ({2030: 5, 2032: 1}, []), (OFFERED, [])]
)
def test_equal_totals_hide_the_years_of_a_move(cluster, years):
    assert compare(ACCEPTED, stating({}, OFFERED), stating(cluster)).years_hidden_by_totals == years
