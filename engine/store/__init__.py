"""The engine's tables (`bpm_*`), one entity per module, and database access. It has no business logic."""

from __future__ import annotations

from engine.store.anchor import AnchorRow
from engine.store.base import Base, UtcDateTime
from engine.store.command import CommandRow
from engine.store.deployment import BundleFileRow, DecisionRow, DefinitionRow, DeploymentRow, ResourceRow
from engine.store.draft import DraftEventRow, DraftFileRow, DraftPastRow, DraftRow
from engine.store.element_instance import ElementInstanceRow
from engine.store.history import HistoryRow
from engine.store.incident import IncidentRow
from engine.store.job import JobRow
from engine.store.message import MessageRow, SubscriptionRow
from engine.store.migration_batch import MigrationBatchRow, MigrationItemRow
from engine.store.outbox import OutboxRow
from engine.store.process_instance import InstanceRow, StatePartRow
from engine.store.subject import SubjectRow, TaskNameRow
from engine.store.task import TaskCandidateRow, TaskRow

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
    "MessageRow",
    "MigrationBatchRow",
    "MigrationItemRow",
    "OutboxRow",
    "ResourceRow",
    "StatePartRow",
    "SubjectRow",
    "SubscriptionRow",
    "TaskCandidateRow",
    "TaskNameRow",
    "TaskRow",
    "UtcDateTime",
]
