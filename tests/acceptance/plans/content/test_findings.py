"""Reference code trees, rules on blocking findings, and answers to findings, on both databases."""

from __future__ import annotations

import pytest

from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.blocking_rules import FindingsBlock, change_rule, open_findings
from saanphaen.workflows.plans.content.checks.findings import Gap
from saanphaen.workflows.plans.content.objects.kinds import Issue
from saanphaen.workflows.plans.content.objects.values import Alignment
from saanphaen.workflows.plans.editions.required_files import Demand, SendingStep
from saanphaen.workflows.plans.references.importing import TreeHeading, import_tree, read_nodes
from saanphaen.workflows.plans.references.trees import all_versions, search_nodes
from tests.acceptance.story import Story
from tests.support.plans.editions import LAMPANG, doing


@pytest.mark.both_databases
def test_a_dropped_node_blocks_where_the_table_says_so_until_it_is_set_aside(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    story.upload(LAMPANG)
    do, heading = doing(story), TreeHeading(code="nesd", title="แผน", from_year=2023, source="ตัวอย่าง")

    def imported(node: str) -> None:
        nodes = read_nodes(f'{{"id": "{node}", "name": "น้ำ 100%"}}'.encode())
        do(lambda uow, _key: import_tree(uow.session, heading, nodes, now=uow.now))

    imported("M1")
    do(
        finding_responses.align,
        do(commands.add, Issue(name="น้ำ")).item.uid,
        Alignment(tree="nesd", node="M1"),
        serves=True,
    )
    imported("M2")
    with story.engine.unit_of_work() as uow:
        newest = all_versions(uow.session)[-1]
        assert [len(search_nodes(uow.session, newest, words)) for words in ("m2 น้ำ", "_", "%")] == [1, 0, 1]
        rule = SendingStep("provincial-plan", "draft"), Gap.NODE_DROPPED, Demand.REASON
        change_rule(uow.session, *rule, seen=Demand.FREE, actor=uow.actor, now=uow.now)
    with pytest.raises(FindingsBlock, match="node_dropped"):
        story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)

    found = do(lambda uow, key: open_findings(uow, queries.edition_content(uow, key)))
    do(
        finding_responses.answer_finding,
        next(one.key for one in found if one.code is Gap.NODE_DROPPED),
        reason="รอบัญชีใหม่",
    )
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)

    sealed = do(queries.edition_content)
    assert (sealed.sealed, "รอบัญชีใหม่" in sealed.file.decode()) == (True, True)
