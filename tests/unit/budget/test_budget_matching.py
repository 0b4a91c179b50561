"""Lines pair up whatever their order, and only clear matches are preselected."""

from __future__ import annotations

from dataclasses import replace
from itertools import permutations

from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.matching.division import divide_lines
from saanphaen.workflows.budget.ledger.matching.groups import group_lines, proposed_shares
from saanphaen.workflows.budget.ledger.matching.pairing import assign_pairing_keys, compare_statements
from saanphaen.workflows.budget.ledger.matching.similarity import ComparableName
from saanphaen.workflows.budget.ledger.matching.suggestions import ActivityMatcher, MatchTarget
from saanphaen.workflows.budget.ledger.models import StatementLine, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine
from tests.support.budget.budget_files import FARMING, PIPE_3, PIPE_7, SERVICES, WATER

BUNDLE = "ค่าก่อสร้างทางและสะพานที่มีราคาต่อหน่วยต่ำกว่า 10 ล้านบาท รวม 2 รายการ (รวม 2 หน่วย)"
BILL = [
    NewLine(PIPE_3, 30, WATER, key="a"),
    NewLine(PIPE_7, 70, WATER, key="b"),
    NewLine(SERVICES, 5, WATER, key="c"),
    NewLine(SERVICES, 6, FARMING, key="d"),
]


def target(key, name, requested, code="", outcome="Y1"):
    project = YearProject(id=key, name=name, code=code, codes={}, district="", issue_name="", administration=False)
    return MatchTarget(YearActivity(id=key, name=name, requested=requested, state="active", outcome=outcome), project)


def line(key, text, amount, **more):
    return AssignedLine(
        StatementLine(id=key, text=text, amount=amount, **{"code": "", "umbrella": ""} | more), {}, 0, {}
    )


def clear(targets, lines):
    return {key: one.activity.id for key, one in ActivityMatcher(targets).unambiguous_matches(lines).items()}


def test_damaged_lines_pair_in_any_order_even_with_swapped_amounts():
    for order in permutations(BILL):
        texts = [one.text.replace("น้ำ", "น้า").replace("อาคาร", "อาคร") for one in order]
        act = [NewLine(text, other.amount, one.umbrella) for text, one, other in zip(texts, order, BILL, strict=True)]
        assert [one.key for one in assign_pairing_keys(act, [BILL])] == [one.key for one in order]


def test_another_village_or_umbrella_project_is_another_line():
    act = [NewLine(PIPE_3.replace("3", "4"), 30, WATER), NewLine(PIPE_7, 60, FARMING), NewLine(SERVICES, 5, "ด้านสังคม")]
    rows = compare_statements(BILL, assign_pairing_keys([*act, NewLine(SERVICES, 8, FARMING)], [BILL]))
    assert [(one.change, one.difference) for one in rows] == [
        ("dropped", -30),
        ("dropped", -5),
        ("cut", -10),
        ("raised", 2),
        ("new", 30),
        ("new", 5),
    ]


def test_a_code_or_a_smaller_bundle_still_pairs():
    old = [NewLine(BUNDLE, 9, key="a"), replace(BILL[1], code="70153")]
    new = [NewLine(BUNDLE.replace("2", "1"), 4), NewLine("ท่อส่งน้ำ", 70, code="70153")]
    assert [one.key for one in assign_pairing_keys(new, [old])] == ["a", "b"]


def test_village_numbers_outrank_amounts_and_codes_outrank_names():
    targets = [target(1, "ก่อสร้างท่อส่งน้ำ ม.3 ต.ปงแสนทอง", 70), target(2, PIPE_7, 30), target(3, "งานแสดง", 9, "X1")]
    lines = [line(1, PIPE_3, 30), line(2, PIPE_7, 70), line(3, "ตลาด", 1, code="X1"), line(4, "ซื้อรถ", 9)]
    assert clear(targets, lines) == {1: 1, 2: 2, 3: 3}


def test_a_match_with_a_rival_is_not_clear():
    assert clear([target(1, PIPE_3, 30), target(2, PIPE_3, 30)], [line(1, PIPE_3, 30)]) == {}
    assert clear([target(1, "ก่อสร้างท่อส่งน้ำและอาคารประกอบ", 30)], [line(1, PIPE_3, 30), line(2, PIPE_7, 30)]) == {}


def test_bundles_and_pooled_costs_are_prefilled_from_the_request():
    roads = [target(key, f"ก่อสร้างถนนสาย {key}", key * 10) for key in (1, 2, 4)]
    others = [target(5, "อบรมเกษตรกร", 9, outcome="Y2"), target(6, "อบรมมัคคุเทศก์", 9), target(7, "ตลาดเกษตร", 9)]
    lines = [line(1, BUNDLE, 50, item_count=2), line(2, SERVICES, 12, umbrella=FARMING)]
    assert [proposed_shares(member, lines, roads + others) for member in lines] == [{1: 10, 4: 40}, {7: 12}]
    assert [group.is_preselected for group in group_lines(lines, roads + others)] == [True, False]


def test_a_pool_gives_each_activity_its_total_and_a_part_of_every_line():
    lines = [line(key, SERVICES, 100_00).line for key in (1, 2, 3)]
    shares = divide_lines(lines, [target(1, "อบรม", 100_00), target(2, "ตลาด", 200_00)])
    assert sorted((share[1], share[2]) for share in shares.values()) == [(33_00, 67_00), (33_00, 67_00), (34_00, 66_00)]


def test_an_activity_that_needs_nothing_gets_nothing_of_a_pool():
    shares = divide_lines([line(1, SERVICES, 100_00).line], [target(1, "อบรม", 0), target(2, "ตลาด", 100_00)])
    assert shares == {1: {1: 0, 2: 100_00}}


def test_each_line_is_compared_with_few_of_many_similar_activities(monkeypatch):
    calls, likeness = [], ComparableName.likeness
    monkeypatch.setattr(ComparableName, "likeness", lambda one, other: calls.append(1) or likeness(one, other))
    names = {key: PIPE_3.replace("3", str(key)) for key in range(1, 401)}
    found = clear([target(*one, 5) for one in names.items()], [line(*one, 5) for one in names.items()])
    assert found == {key: key for key in names}
    assert len(calls) <= 50 * len(names)


def test_a_recall_is_not_prefilled_with_the_shares_of_its_whole_line():
    recall = line(1, SERVICES, -30, meaning="activity")._replace(previous={1: 100, 2: 200})
    assert proposed_shares(recall, [recall], [target(1, "อบรม", 100), target(2, "ตลาด", 200)]) == {}
