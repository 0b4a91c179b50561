"""Evaluates the eligibility and readiness tables for one project.

These DMN decision tables say whether a project may request money, and which evidence it needs. A planner can override a
blocking result. The override is stored as an `Answer`, with the result's key in `field` and the covered amount in
`about`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.budget.action_plans.rules.versions import RuleTables
from saanphaen.workflows.plans.content.annual.requests import request_of, requested_amount
from saanphaen.workflows.plans.content.objects.codec import dump_bytes
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Answer, Satang
from saanphaen.workflows.processes.decision_tables.contracts import UNANSWERED
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable, DecisionTableHit

OVERRIDE: Final = "rule"
"""The code of an override among a project's answers."""
# Used when a table cannot be evaluated. The texts say so, and suggest fixing the table or recording an override.
_TABLE_FAILURE_ROW: Final = {
    "message": "ตารางหลักเกณฑ์ตรวจโครงการนี้ไม่ได้",
    "remedy": "แจ้งผู้ดูแลระบบให้แก้ตาราง หรือตรวจเองแล้วบันทึกการยกเว้น",
    "blocks": True,
}
# "This evidence is still missing."
_MISSING_EVIDENCE_REMEDY: Final = "ยังไม่มีหลักฐานนี้"


@dataclass(frozen=True, slots=True, kw_only=True)
class RuleResult:
    """A problem that one rule found in a project.

    `key` is a hash of the rule and the facts that it reads, so an override stops applying when either changes.
    """

    key: str
    message: str = ""
    remedy: str = ""
    blocks: bool = False
    override: Answer | None = None

    @property
    def is_blocking(self) -> bool:
        """Whether the result prevents the plan from being sealed."""
        return self.blocks and self.override is None


@dataclass(frozen=True, slots=True, kw_only=True)
class RequiredEvidence:
    """A piece of evidence that the readiness table asks for."""

    kind: str = ""
    label: str = ""
    supplied: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectCheck:
    """The results of the eligibility and readiness tables for one project."""

    amount: Satang = 0
    # Whether the proposer has declared the main kind of work (`works`).
    is_answered: bool = False
    results: tuple[RuleResult, ...] = ()
    evidence: tuple[RequiredEvidence, ...] = ()

    @property
    def status(self) -> str:
        """The first status that applies: blocked, unanswered, overridden, warning or passed."""
        if any(result.is_blocking for result in self.results):
            return "blocked"
        if not self.is_answered:
            return "unanswered"
        if any(result.override for result in self.results):
            return "overridden"
        return "warning" if self.results else "passed"

    def with_overrides(self, project: Project) -> ProjectCheck:
        """Return the check with the project's overrides that still apply.

        An override records the amount that it covers, and stays valid while the request is no higher.

        It also ends when the rule, or a fact that the rule reads, changes.
        """
        valid_overrides = {
            answer.field: answer
            for answer in project.answers
            if answer.code == OVERRIDE and answer.about.isdecimal() and self.amount <= int(answer.about)
        }
        if not valid_overrides:
            return self
        return replace(
            self, results=tuple(replace(result, override=valid_overrides.get(result.key)) for result in self.results)
        )


def evaluate_project(tables: RuleTables, content: Content, project: Item[Project]) -> ProjectCheck | None:
    """Check a project, ignoring overrides. Requests to ministries and the administration budget are not checked."""
    request = request_of(project.body)
    if request.ministry or request.administration:
        return None
    inputs = {
        "works": str(request.facts.works or UNANSWERED),
        **{name: getattr(request.facts, name) for name in FLAGS},
        "part": request.part,
        "flagship": request.flagship,
        "from_plan": request.from_plan,
        "level": str(content.frame.level),
    }
    supplied_topics = frozenset(evidence.topic for evidence in request.evidence)
    amount = requested_amount(content, project)
    facts = tuple(inputs.items())
    # A table that ignores the amount gets 0, so that projects with the same facts share a cache entry.
    eligibility, readiness = (
        _evaluate_table(table, facts, amount if "amount" in table.mentioned_inputs else 0)
        for table in (tables.eligibility, tables.readiness)
    )
    labels = {topic: result.message for topic, result in readiness if topic}
    return ProjectCheck(
        amount=amount,
        is_answered=request.facts.works is not None,
        results=tuple(result for topic, result in (*eligibility, *readiness) if topic not in supplied_topics),
        evidence=tuple(
            RequiredEvidence(kind=topic, label=label, supplied=topic in supplied_topics)
            for topic, label in labels.items()
        ),
    )


@lru_cache(maxsize=8192)
def _evaluate_table(
    table: CompiledDecisionTable, facts: tuple[tuple[str, object], ...], amount: int
) -> tuple[tuple[str | None, RuleResult], ...]:
    """Return a table's results, each with the topic of the evidence that resolves it.

    A table that fails gives a blocking result that can be overridden, so that the project can still be saved.
    """
    inputs = dict(facts, amount=amount)
    if (hits := table.hits(inputs)) is None:
        return ((None, _result_from_hit(table, DecisionTableHit(None, _TABLE_FAILURE_ROW), inputs)),)
    if "topic" in table.contract.outputs:
        return tuple((hit.row["topic"], _result_from_hit(table, hit, inputs, _MISSING_EVIDENCE_REMEDY)) for hit in hits)
    return tuple((None, _result_from_hit(table, hit, inputs)) for hit in hits)


def _result_from_hit(
    table: CompiledDecisionTable, hit: DecisionTableHit, inputs: Mapping[str, object], remedy: str = ""
) -> RuleResult:
    facts = {name: str(inputs.get(name)) for name in (table.names_by_rule[hit.rule.id] if hit.rule else inputs)}
    conditions = sorted(cell for cell in hit.rule.inputs if cell not in {"", "-"}) if hit.rule else []
    message = hit.row["message"]
    blocks = hit.row["blocks"]
    key = hashlib.sha256(dump_bytes([table.key, message, blocks, conditions, facts])).hexdigest()[:16]
    return RuleResult(key=key, message=message, remedy=str(hit.row.get("remedy") or remedy), blocks=blocks)
