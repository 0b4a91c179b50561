"""Reads the data that an action plan's documents need in addition to the edition's content."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.ministries.answers import latest_answers
from saanphaen.workflows.budget.action_plans.ministries.models import MinistryAnswer
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.envelope import EnvelopeRange, envelope_range
from saanphaen.workflows.budget.action_plans.rules.results import ProjectCheck
from saanphaen.workflows.budget.action_plans.screening.results import ScreeningResult, edition_results
from saanphaen.workflows.budget.action_plans.screening.submission import find_submission
from saanphaen.workflows.organization.positions.capacities import names_of_people
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.models import Document, Edition


@dataclass(frozen=True, slots=True)
class AnnualFacts:
    """The rule results of an edition, optionally with its screening results and ministries' answers."""

    checks: Mapping[str, ProjectCheck]
    names: Mapping[str, str]  # The names of the people who recorded overrides.
    # The range within which the total request should lie.
    allowed: EnvelopeRange | None
    # The national screening results, by activity uid.
    results: Mapping[str, ScreeningResult] = field(default_factory=dict)
    # The ministries' answers, by project uid.
    answers: Mapping[str, MinistryAnswer] = field(default_factory=dict)
    as_of: dt.date | None = None


def load_annual_facts(session: Session, document: Document, edition: Edition, content: Content) -> AnnualFacts:
    """Return the facts that belong to the edition itself."""
    checks = edition_checks(session, document, content, edition.number)
    basis = basis_of(content)
    people = {result.override.by for check in checks.values() for result in check.results if result.override}
    allowed = envelope_range(session, document, basis.envelope if basis else None, edition.number)
    return AnnualFacts(checks, names_of_people(session, people), allowed)


def with_replies(session: Session, facts: AnnualFacts, edition: Edition, today: dt.date) -> AnnualFacts:
    """Add the edition's screening results and, if it is the last one submitted, the ministries' answers."""
    document = session.get_one(Document, edition.document_id)
    submission = find_submission(session, document)
    answers = latest_answers(session, document) if submission and submission.edition.id == edition.id else {}
    for answer in answers.values():
        session.expunge(answer)  # The answers are printed after the session has closed.
    return replace(facts, results=edition_results(session, edition), answers=answers, as_of=today)
