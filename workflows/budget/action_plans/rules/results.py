"""Evaluates the eligibility and readiness tables for one project."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

from workflows.budget.action_plans.rules.versions import Tables
from workflows.plans.content.annual.requests import request_of, requested_amount
from workflows.plans.content.objects.codec import encoded
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rule_facts import FLAGS
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Answer, Satang
from workflows.processes.decision_tables.contracts import UNANSWERED
from workflows.processes.decision_tables.evaluation import Hit, Table

OVERRIDE: Final = "rule"
"""The code of an override among a project's answers."""
_FAILED: Final = {
    "message": "ตารางหลักเกณฑ์ตรวจโครงการนี้ไม่ได้",
    "remedy": "แจ้งผู้ดูแลระบบให้แก้ตาราง หรือตรวจเองแล้วบันทึกการยกเว้น",
    "blocks": True,
}
_MISSING: Final = "ยังไม่มีหลักฐานนี้"


@dataclass(frozen=True, slots=True, kw_only=True)
class Result:
    """One objection. Its `key` changes with the rule and with the facts that the rule reads."""

    key: str
    message: str = ""
    remedy: str = ""
    blocks: bool = False
    override: Answer | None = None

    @property
    def is_blocking(self) -> bool:
        """Whether it stops the plan from being sealed."""
        return self.blocks and self.override is None


@dataclass(frozen=True, slots=True, kw_only=True)
class Needed:
    """A piece of evidence that the readiness table asks for."""

    kind: str = ""
    label: str = ""
    supplied: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Check:
    """What the tables say about one project."""

    amount: Satang = 0
    is_answered: bool = False
    results: tuple[Result, ...] = ()
    evidence: tuple[Needed, ...] = ()

    @property
    def status(self) -> str:
        """The first that applies of blocked, unanswered, overridden, warning and passed."""
        if any(one.is_blocking for one in self.results):
            return "blocked"
        if not self.is_answered:
            return "unanswered"
        if any(one.override for one in self.results):
            return "overridden"
        return "warning" if self.results else "passed"

    def with_overrides(self, project: Project) -> Check:
        """Attach the overrides that still apply. Each records the amount that it covers, so it survives a cut."""
        valid = {
            one.field: one
            for one in project.answers
            if one.code == OVERRIDE and one.about.isdecimal() and self.amount <= int(one.about)
        }
        if not valid:
            return self
        return replace(self, results=tuple(replace(one, override=valid.get(one.key)) for one in self.results))


def evaluate(tables: Tables, content: Content, project: Item[Project]) -> Check | None:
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
    supplied = frozenset(one.topic for one in request.evidence)
    amount, facts = requested_amount(content, project), tuple(inputs.items())
    eligibility, readiness = (
        _results(table, facts, amount if "amount" in table.mentioned else 0)
        for table in (tables.eligibility, tables.readiness)
    )
    labels = {topic: one.message for topic, one in readiness if topic}
    return Check(
        amount=amount,
        is_answered=request.facts.works is not None,
        results=tuple(one for topic, one in (*eligibility, *readiness) if topic not in supplied),
        evidence=tuple(Needed(kind=topic, label=label, supplied=topic in supplied) for topic, label in labels.items()),
    )


@lru_cache(maxsize=8192)
def _results(table: Table, facts: tuple[tuple[str, object], ...], amount: int) -> tuple[tuple[str | None, Result], ...]:
    """Return a table's results, each with the topic of the evidence that resolves it."""
    inputs = dict(facts, amount=amount)
    if (hits := table.hits(inputs)) is None:
        return ((None, _result(table, Hit(None, _FAILED), inputs)),)
    if "topic" in table.contract.outputs:
        return tuple((hit.row["topic"], _result(table, hit, inputs, _MISSING)) for hit in hits)
    return tuple((None, _result(table, hit, inputs)) for hit in hits)


def _result(table: Table, hit: Hit, inputs: Mapping[str, object], remedy: str = "") -> Result:
    facts = {name: str(inputs.get(name)) for name in (table.names[hit.rule.id] if hit.rule else inputs)}
    tests = sorted(cell for cell in hit.rule.inputs if cell not in {"", "-"}) if hit.rule else []
    message, blocks = hit.row["message"], hit.row["blocks"]
    key = hashlib.sha256(encoded([table.key, message, blocks, tests, facts])).hexdigest()[:16]
    return Result(key=key, message=message, remedy=str(hit.row.get("remedy") or remedy), blocks=blocks)
