"""Finds the version of the decision tables that applies to a cycle or a sealed edition.

A cycle of action plans is pinned to one version, so that a deployment does not change its rules. A sealed (read-only)
edition of a plan stores the version with which it was checked.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, sealed_bytes
from saanphaen.workflows.plans.editions.lifecycle import get_edition, last_edition
from saanphaen.workflows.plans.models import CycleRules, Document
from saanphaen.workflows.plans.states import EditionState
from saanphaen.workflows.processes.decision_tables.contracts import ACTION_PLAN
from saanphaen.workflows.processes.decision_tables.evaluation import (
    CompiledDecisionTable,
    latest_version,
    load_decision_table,
)
from saanphaen.workflows.processes.definitions import TABLES

_sealed_record_cache: Final = Cache[str, dict[str, Any]](16)


@dataclass(frozen=True, slots=True)
class RuleTables:
    """The tables of one version of the action plan process."""

    version: int
    eligibility: CompiledDecisionTable
    readiness: CompiledDecisionTable
    envelope: CompiledDecisionTable

    @property
    def files(self) -> dict[str, bytes]:
        """The DMN files by name."""
        return {
            f"{rule_table.key}.dmn": rule_table.data for rule_table in (self.eligibility, self.readiness, self.envelope)
        }


def load_rule_tables(session: Session, version: int) -> RuleTables:
    """Return the tables of a version of the process."""
    return RuleTables(version, *(load_decision_table(session, key, version) for key in TABLES[ACTION_PLAN]))


@once_per_reading
def current_pin(session: Session, cycle_id: int) -> CycleRules | None:
    """Return the record of the version that a cycle uses now."""
    return session.scalar(select(CycleRules).filter_by(cycle_id=cycle_id).order_by(CycleRules.id.desc()).limit(1))


def pinned_version(session: Session, cycle_id: int) -> int:
    """Return the version that a cycle uses now. A cycle without a pinned version uses the latest."""
    pin = current_pin(session, cycle_id)
    return pin.version if pin else latest_version(session, ACTION_PLAN)


def pin_tables(session: Session, cycle_id: int, actor_id: str, now: dt.datetime) -> None:
    """Pin the latest tables to a cycle that has none yet."""
    if current_pin(session, cycle_id) is None:
        session.add(CycleRules(cycle_id=cycle_id, version=latest_version(session, ACTION_PLAN), actor=actor_id, at=now))
        session.flush()


def sealed_rule_results(session: Session, document: Document, number: int | None) -> dict[str, Any]:
    """Return the version and results that were sealed with an edition, by default the last. A draft has none."""
    edition = get_edition(session, document, number) if number else last_edition(session, document)
    if edition is None or edition.state == EditionState.DRAFT or (file := find_content_file(session, edition)) is None:
        return {}
    return _sealed_record_cache.get_or_load(
        file.sha256, lambda: orjson.loads(sealed_bytes(session, file.sha256)).get("checks", {})
    )


def tables_version(session: Session, document: Document, edition: int | None = None) -> int:
    """Return the version that applies to an edition, by default the last."""
    return int(
        sealed_rule_results(session, document, edition).get("version") or pinned_version(session, document.cycle_id)
    )
