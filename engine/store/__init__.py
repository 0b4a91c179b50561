"""The engine's tables (`bpm_*`), one entity per module, and database access. It has no business logic."""

from __future__ import annotations

from saanphaen.engine.store.anchor import AnchorRow
from saanphaen.engine.store.base import Base, UtcDateTime
from saanphaen.engine.store.command import CommandRow
from saanphaen.engine.store.deployment import BundleFileRow, DecisionRow, DefinitionRow, DeploymentRow, ResourceRow
from saanphaen.engine.store.draft import DraftEventRow, DraftFileRow, DraftPastRow, DraftRow
from saanphaen.engine.store.element_instance import ElementInstanceRow
from saanphaen.engine.store.history import HistoryRow
from saanphaen.engine.store.incident import IncidentRow
from saanphaen.engine.store.job import JobRow
from saanphaen.engine.store.last_id import LastIdRow
from saanphaen.engine.store.message import MessageRow, SubscriptionRow
from saanphaen.engine.store.migration_batch import MigrationBatchRow, MigrationItemRow
from saanphaen.engine.store.outbox import OutboxRow
from saanphaen.engine.store.process_instance import InstanceRow, StatePartRow
from saanphaen.engine.store.removal import RemovalRow
from saanphaen.engine.store.subject import SubjectRow, TaskNameRow
from saanphaen.engine.store.task import TaskCandidateRow, TaskRow

__all__ = [
    "AnchorRow",
    "Base",
    "BundleFileRow",
    "CommandRow",
    "DecisionRow",
    "DefinitionRow",
    "DeploymentRow",
    "DraftEventRow",
    "DraftFileRow",
    "DraftPastRow",
    "DraftRow",
    "ElementInstanceRow",
    "HistoryRow",
    "IncidentRow",
    "InstanceRow",
    "JobRow",
    "LastIdRow",
    "MessageRow",
    "MigrationBatchRow",
    "MigrationItemRow",
    "OutboxRow",
    "RemovalRow",
    "ResourceRow",
    "StatePartRow",
    "SubjectRow",
    "SubscriptionRow",
    "TaskCandidateRow",
    "TaskNameRow",
    "TaskRow",
    "UtcDateTime",
]
