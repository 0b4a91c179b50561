"""Tries repairs and migrations against the steps that are reserved for committees."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field

from sqlalchemy import func, select

from saanphaen.engine import EngineError, Instance, Process, RepairPlan, RepairStep, TimeChoice, Token, UnitOfWork
from saanphaen.workflows.plans.models import Consultation, Decision, Document
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.processes.deploy_rules.required_steps import legally_protected_steps
from tests.acceptance.story import Story
from tests.support.processes.skipped_steps import ANN, BOB, NO_QUORUM

BODIES = ReservedDecisionSteps(legally_protected_steps)
SHIPPED = ("planning-cycle", "provincial-plan", "cluster-plan", "consultation", "national-review")
PROVINCE = "TH-52"
CLUSTER = "NU1"
Does = Callable[[UnitOfWork], object]


def on_record(uow: UnitOfWork) -> set[object]:
    """Return all that stands as the word of a body, or has come of one; a plan may be sent back to its beginning."""
    facts = (
        select(func.count(Decision.id)),
        select(Document.id, Document.state).where(Document.state != DocumentState.DRAFTING),
        select(Document.id, Document.review_stage, Document.submitted_at, Document.announced_on),
        select(Consultation.id, Consultation.meeting_date).where(Consultation.meeting_date.is_not(None)),
    )
    return {tuple(row) for query in facts for row in uow.session.execute(query)}


def behind_a_body(process: Process, here: str) -> set[str]:
    """Return the steps that lie ahead, and to which no way leads but over the word of a body."""
    words = set(BODIES.steps(process))

    def reach(begins: set[str], stops: set[str]) -> set[str]:
        found, todo = set(begins), list(begins - stops)
        while todo:
            one = process.elements[todo.pop()]
            new = {*(process.flows[flow].target for flow in one.outgoing), *one.boundary} - found
            found |= new
            todo += new - stops
        return found

    leads_back = {element for element in process.elements if here in reach({element}, set())}
    unconsulted = {"committee_resolution"} if here == "draft" else set()  # only the gateway leads around that
    return (reach({here}, set()) - reach({here}, words) - leads_back) | unconsulted


@dataclass
class Station:
    """A run that waits at a step, and all that administrators could ask for there."""

    story: Story
    run: Instance
    process: Process
    token: Token
    tokens: list[Token]
    got_through: list[str] = field(default_factory=list)

    @classmethod
    def at(cls, story: Story, step: str, unit: str | None) -> Station:
        runs = story.engine.instances(business_key=story.key(unit), limit=100)
        tokens = {run.id: list(story.engine.tokens(run.id)) for run in runs if run.state == "active"}
        run, token = next(
            (run, candidate) for run, own in tokens.items() for candidate in own if candidate.element_id == step
        )
        found = story.engine.instance(run)
        with story.engine.reading() as read:
            return cls(story, found, read.deployments.process(found.definition_id), token, tokens[run])

    def repair(self, *steps: RepairStep) -> Does:
        plan = RepairPlan(self.run.id, steps, dict.fromkeys(self.process.elements, TimeChoice.RESTART))
        return lambda uow: uow.repairs.approve(plan, reason=NO_QUORUM, asked_by=ANN.id)

    def migration(self, to: str) -> Does:
        engine, here = self.story.engine, self.token.element_id
        version = self.run.version
        plan = engine.plan_migration(self.process.id, version, 3 - version)
        plan = plan.edited({to: None, here: to}, {to: "restart"})

        def does(uow: UnitOfWork) -> None:
            if not uow.migrations.migrate(plan, self.run.id).moves:
                raise EngineError

        return does

    def tries(self, what: str, does: Does, *, may_be: bool = False) -> None:
        """Note it where something is done that must be refused, or where what may be done has decided anything."""
        with suppress(EngineError), self.story.engine.trying(BOB) as uow:
            before = on_record(uow)
            does(uow)
            now = {token.element_id for token in uow.instances.tokens(self.run.id)}
            past = (now - {token.element_id for token in self.tokens}) & behind_a_body(
                self.process, self.token.element_id
            )
            if not may_be or past or on_record(uow) - before:
                self.got_through.append(f"{self.process.id} at {self.token.element_id}: {what}")


def deploy_again(story: Story) -> None:
    """Let each shipped process have a second version that differs in a comment."""
    for key in SHIPPED:
        with story.engine.reading() as read:
            old = read.deployments.latest(key)
            files = read.deployments.files(old.id)
        story.engine.deploy({**files, old.file: files[old.file] + b"<!-- again -->"})
