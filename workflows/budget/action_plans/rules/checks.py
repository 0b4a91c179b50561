"""Checks all projects of an action plan against the decision tables.

The tables decide whether a project is eligible and ready for funding. The results are stored in the content file at
every save, shown on pages, and enforced when an edition is sealed (made read-only for submission).
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from typing import Final

import orjson
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.budget.action_plans.rules.results import ProjectCheck, evaluate_project
from saanphaen.workflows.budget.action_plans.rules.versions import (
    RuleTables,
    load_rule_tables,
    pinned_version,
    sealed_rule_results,
)
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans.content.checks import blocking_rules
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.codec import dump_bytes, from_plain, to_plain
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file, item_from_row
from saanphaen.workflows.plans.content.objects.tree import Content, PlanFrame, by_parent
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import SendingStep
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.processes.decision_tables.contracts import ACTION_PLAN

_STEPS_BEFORE_SEALING: Final = frozenset({"call", "propose", "close_collection", "rank", "correct"})
_encoded_check_cache: Final = Cache[bytes, bytes](8192)


class RulesBlock(DomainError):
    """Some projects break a blocking rule. Change or remove them, or record an override."""

    code = "rules_block"
    user_message = N_(
        "Some projects do not meet the criteria. A planner must change or remove them, or record an override."
    )


def edition_checks(
    session: Session, document: Document, content: Content, edition: int | None = None
) -> dict[str, ProjectCheck]:
    """Return the results by project uid for an edition, by default the last.

    A sealed edition returns the results that were stored with it.
    """
    if not (record := sealed_rule_results(session, document, edition)):
        return check_projects(load_rule_tables(session, pinned_version(session, document.cycle_id)), content)
    sealed = record["projects"]
    projects = (project for project in content.every(Project) if project.uid in sealed)
    return {
        project.uid: from_plain(ProjectCheck, sealed[project.uid]).with_overrides(project.body) for project in projects
    }


def check_projects(tables: RuleTables, content: Content) -> dict[str, ProjectCheck]:
    """Return the results that one version of the tables gives."""
    checks = ((project, evaluate_project(tables, content, project)) for project in content.every(Project))
    return {project.uid: check.with_overrides(project.body) for project, check in checks if check}


def build_rules_record(session: Session, frame: PlanFrame, rows: Sequence[ContentObject]) -> dict[str, object]:
    """Return the version and results for a content file. Only projects that changed are parsed again."""
    tables = load_rule_tables(session, pinned_version(session, get_document(session, frame.plan).cycle_id))
    hashes = {table.key: table.sha256 for table in (tables.eligibility, tables.readiness, tables.envelope)}
    context = f"{hashes}{frame}"
    parts = by_parent(rows)
    projects = {}
    for row in (content_row for content_row in rows if content_row.kind == Kind.PROJECT):
        project_rows = (row, *parts[row.uid])
        key = hashlib.sha256("".join((context, *(part.body for part in project_rows))).encode()).digest()
        if (entry := _encoded_check_cache.get(key)) is None:
            content = Content(frame, map(item_from_row, project_rows))
            check = evaluate_project(tables, content, content.every(Project)[0])
            entry = dump_bytes(to_plain(check)) if check else b""
            _encoded_check_cache.put(key, entry)
        if entry:
            projects[row.uid] = orjson.Fragment(entry)
    return {"version": tables.version, "tables": hashes, "projects": projects}


def find_content_errors(session: Session, file: PlanFile, step: SendingStep) -> Iterator[DomainError]:
    """Yield the reasons why a plan's content cannot pass a step, including an action plan's blocking results."""
    general_errors = list(blocking_rules.find_submission_errors(session, file, step))
    yield from general_errors
    is_broken = any(isinstance(error, SealBroken) for error in general_errors)
    if step.process_id != ACTION_PLAN or step.element_id in _STEPS_BEFORE_SEALING or is_broken:
        return
    document = session.get_one(Document, file.document_id)
    edition = session.get_one(Edition, file.edition_id)
    checks = edition_checks(session, document, content_from_file(read_content_bytes(session, file)), edition.number)
    if count := sum(check.status == "blocked" for check in checks.values()):
        yield RulesBlock(count=count, plan=document.plan_key, document_id=document.id)
