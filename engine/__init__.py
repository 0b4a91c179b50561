"""An embeddable BPMN 2.0 process engine. This module is its public API; start with `ProcessEngine`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from saanphaen.engine import events
from saanphaen.engine.audit.anchors import Anchor, ChainHead, SignedAnchor
from saanphaen.engine.audit.keys import PublicKey, SigningKey
from saanphaen.engine.bpmn.differences import Change, ChangeKind, differences
from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import (
    Definitions,
    Element,
    ElementKind,
    EventDefinition,
    EventKind,
    Expression,
    MultiInstance,
    Process,
    SequenceFlow,
)
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.cache import Cache
from saanphaen.engine.clock import SystemClock
from saanphaen.engine.codec import dumps as write_variables
from saanphaen.engine.codec import loads as read_variables
from saanphaen.engine.config import EngineConfig
from saanphaen.engine.errors import (
    AsyncCallback,
    ChangeRefused,
    ConcurrentUpdate,
    DatabaseUnavailable,
    DecidedByOthers,
    DeploymentRejected,
    DraftChanged,
    DraftNotEditable,
    DraftNotFound,
    DraftOvertaken,
    EngineError,
    ExpressionError,
    IdempotencyMismatch,
    IncidentNotFound,
    InstanceNotActive,
    InstanceNotFound,
    InvalidArgument,
    InvalidVariables,
    JobNotFound,
    JobNotLocked,
    LimitExceeded,
    NotAuthorized,
    NotFound,
    ProcessNotFound,
    PurgeRefused,
    StateConflict,
    StateUnreadable,
    TaskAlreadyClaimed,
    TaskFollowed,
    TaskNotActive,
    TaskNotFound,
    VersionGetsStuck,
)
from saanphaen.engine.lazy_exports import MODULES as _LATE
from saanphaen.engine.migration.plan import (
    ApprovalChoice,
    MigrationItem,
    MigrationPlan,
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    StepChange,
    StepOutlook,
    TimeChoice,
    TimeMove,
)
from saanphaen.engine.name_patterns import ONE_WORD, THAI_MARKS
from saanphaen.engine.ports import (
    SYSTEM,
    Actor,
    AsksAhead,
    AsksOfTasks,
    AsksWhen,
    AuthorityPolicy,
    BpmnError,
    CallAgain,
    ChangeRule,
    Clock,
    DefinitionRule,
    DueDateCalendar,
    Duty,
    EventListener,
    HandlerContext,
    IdentityProvider,
    Inverse,
    LeftOut,
    Ports,
    Reserved,
    SpelledDueDates,
    TaskHandler,
    Tenancy,
    Variables,
    VersionRule,
    WorkingCalendar,
)
from saanphaen.engine.problems import PathAnswer, PathProblem, PathStep, Problem, Rule, Severity, StuckProblem
from saanphaen.engine.purge.report import LeftInstance, PurgeObstacle, PurgeReport
from saanphaen.engine.repair.plan import RepairAct, RepairPlan, RepairRefused, RepairStep, RepairVerdict, Waiting
from saanphaen.engine.search_text import fold, mended, sought_words
from saanphaen.engine.states import (
    DraftState,
    IncidentState,
    InstanceState,
    JobKind,
    JobState,
    MigrationState,
    TaskState,
)
from saanphaen.engine.views import (
    AdHocChoice,
    AnchorFinding,
    Approval,
    AuditFinding,
    AuditReport,
    Awaited,
    DecisionDefinition,
    Deployment,
    Draft,
    DraftEvent,
    ElementInstance,
    HistoryEntry,
    Incident,
    Instance,
    Job,
    KeptCompletion,
    Message,
    MigrationBatch,
    Overtaken,
    ProcessDefinition,
    StepCount,
    Task,
    Token,
    WaitingInstance,
)

if TYPE_CHECKING:
    from saanphaen.engine.audit.anchor_series import AnchorSeries, file_name, read_anchors
    from saanphaen.engine.audit.chain_rows import verify_chains_of
    from saanphaen.engine.bpmn.layout import in_utf_8, with_layout
    from saanphaen.engine.bpmn.merging import Merged, Touch, merge_diagrams, touched_parts
    from saanphaen.engine.bpmn.steps import DiagramSteps, Step, Way
    from saanphaen.engine.decisions import (
        UNREADABLE_TEXTS,
        DecisionGrids,
        Grid,
        GridColumn,
        GridRule,
        Outcome,
        Service,
        TableRecord,
        WrittenDecision,
        decide,
        needed_with,
        new_decision,
        read_decisions,
        written_decisions,
    )
    from saanphaen.engine.execution.calendar import IsoCalendar
    from saanphaen.engine.execution.excluded_users import excluded_users, set_excluded_users
    from saanphaen.engine.execution.host_session import attest, before_commit, element_of, make_final, process_of
    from saanphaen.engine.execution.subjects import describe_subjects
    from saanphaen.engine.execution.task_keywords import find_task_by
    from saanphaen.engine.execution.text_replacement import distinct_replacement
    from saanphaen.engine.feel import (
        ADD_WORKING_DAYS,
        FEEL_FUNCTIONS,
        WORKING_DAYS_BETWEEN,
        FeelError,
        as_json,
        compile_expression,
        compile_unary_tests,
    )
    from saanphaen.engine.job_executor import Worker
    from saanphaen.engine.migration.renamed_fields import (
        field_identity,
        rename_answers,
        renamed_fields,
        renamed_variables,
    )
    from saanphaen.engine.process_engine import ProcessEngine
    from saanphaen.engine.process_engine.duties import ApprovedDrafts, BatchedMigrations
    from saanphaen.engine.rehearsal import Rehearsal
    from saanphaen.engine.services.bundles import Bundle, BundleFile, form_ids
    from saanphaen.engine.services.checked_variables import PreparedVariables
    from saanphaen.engine.services.example_paths import ExamplePaths
    from saanphaen.engine.services.history_search import HistoryFilter
    from saanphaen.engine.services.inbox import COUNT_LIMIT, PART_LIMIT, InboxFilter, TaskList, TaskPage, Withheld
    from saanphaen.engine.services.inbox_lists import CameLate
    from saanphaen.engine.services.queries import Hit, QueryResult
    from saanphaen.engine.services.query_pages import Condition, Query
    from saanphaen.engine.services.search import Named, find_subjects, words_are_indexed
    from saanphaen.engine.services.search_parts import in_parts
    from saanphaen.engine.services.targets import CommandTarget, TargetPolicy
    from saanphaen.engine.services.task_lists import TaskFilter
    from saanphaen.engine.store.base import Base, UtcDateTime
    from saanphaen.engine.store.database import open_database
    from saanphaen.engine.store.element_ids import element_instance_id
    from saanphaen.engine.store.prepared import Prepared, PreparedOfSome
    from saanphaen.engine.store.schema import (
        current_revision,
        downgrade,
        has_only_engine_tables,
        head_revision,
        knows_revision,
        upgrade,
        upgrade_within,
    )
    from saanphaen.engine.store.sqlite import sqlite3
    from saanphaen.engine.store.tables import EngineTables
    from saanphaen.engine.unit_of_work import UnitOfWork
    from saanphaen.engine.validation import GATE_RULES, GateResult, Limits, is_variable_path, validate, validate_each
    from saanphaen.engine.validation.causes import ProblemGroup, group_by_cause
    from saanphaen.engine.validation.expressions import expressions_in


def __getattr__(name: str) -> Any:
    """Import a lazily exported name on first use, and cache it in the module's globals."""
    if name not in _LATE:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    import importlib

    exported = globals()[name] = getattr(importlib.import_module(_LATE[name]), name)
    return exported


__all__ = [
    "ADD_WORKING_DAYS",
    "COUNT_LIMIT",
    "FEEL_FUNCTIONS",
    "GATE_RULES",
    "ONE_WORD",
    "PART_LIMIT",
    "SYSTEM",
    "THAI_MARKS",
    "UNREADABLE_TEXTS",
    "WORKING_DAYS_BETWEEN",
    "Actor",
    "AdHocChoice",
    "Anchor",
    "AnchorFinding",
    "AnchorSeries",
    "Approval",
    "ApprovalChoice",
    "ApprovedDrafts",
    "AsksAhead",
    "AsksOfTasks",
    "AsksWhen",
    "AsyncCallback",
    "AuditFinding",
    "AuditReport",
    "AuthorityPolicy",
    "Awaited",
    "Base",
    "BatchedMigrations",
    "BpmnError",
    "Bundle",
    "BundleFile",
    "Cache",
    "CallAgain",
    "CameLate",
    "ChainHead",
    "Change",
    "ChangeKind",
    "ChangeRefused",
    "ChangeRule",
    "Clock",
    "CommandTarget",
    "ConcurrentUpdate",
    "Condition",
    "DatabaseUnavailable",
    "DecidedByOthers",
    "DecisionDefinition",
    "DecisionGrids",
    "DefinitionRule",
    "Definitions",
    "Deployment",
    "DeploymentRejected",
    "DiagramSteps",
    "Draft",
    "DraftChanged",
    "DraftEvent",
    "DraftNotEditable",
    "DraftNotFound",
    "DraftOvertaken",
    "DraftState",
    "DueDateCalendar",
    "Duty",
    "Element",
    "ElementInstance",
    "ElementKind",
    "EngineConfig",
    "EngineError",
    "EngineTables",
    "EventDefinition",
    "EventKind",
    "EventListener",
    "ExamplePaths",
    "Expression",
    "ExpressionError",
    "FeelError",
    "GateResult",
    "Grid",
    "GridColumn",
    "GridRule",
    "HandlerContext",
    "HistoryEntry",
    "HistoryFilter",
    "Hit",
    "IdempotencyMismatch",
    "IdentityProvider",
    "InboxFilter",
    "Incident",
    "IncidentNotFound",
    "IncidentState",
    "Instance",
    "InstanceNotActive",
    "InstanceNotFound",
    "InstanceState",
    "InvalidArgument",
    "InvalidVariables",
    "Inverse",
    "IsoCalendar",
    "Job",
    "JobKind",
    "JobNotFound",
    "JobNotLocked",
    "JobState",
    "KeptCompletion",
    "LeftInstance",
    "LeftOut",
    "LimitExceeded",
    "Limits",
    "Merged",
    "Message",
    "MigrationBatch",
    "MigrationItem",
    "MigrationPlan",
    "MigrationPromise",
    "MigrationState",
    "MigrationVerdict",
    "MultiInstance",
    "Named",
    "NotAuthorized",
    "NotFound",
    "Obstacle",
    "ObstacleCode",
    "Outcome",
    "Overtaken",
    "PathAnswer",
    "PathProblem",
    "PathStep",
    "Ports",
    "Prepared",
    "PreparedOfSome",
    "PreparedVariables",
    "Problem",
    "ProblemGroup",
    "Process",
    "ProcessDefinition",
    "ProcessEngine",
    "ProcessNotFound",
    "PublicKey",
    "PurgeObstacle",
    "PurgeRefused",
    "PurgeReport",
    "Query",
    "QueryResult",
    "Rehearsal",
    "RepairAct",
    "RepairPlan",
    "RepairRefused",
    "RepairStep",
    "RepairVerdict",
    "Reserved",
    "Rule",
    "SequenceFlow",
    "Service",
    "Severity",
    "SignedAnchor",
    "SigningKey",
    "SpelledDueDates",
    "StateConflict",
    "StateUnreadable",
    "Step",
    "StepChange",
    "StepCount",
    "StepOutlook",
    "StuckProblem",
    "SystemClock",
    "TableRecord",
    "TargetPolicy",
    "Task",
    "TaskAlreadyClaimed",
    "TaskFilter",
    "TaskFollowed",
    "TaskHandler",
    "TaskList",
    "TaskNotActive",
    "TaskNotFound",
    "TaskPage",
    "TaskState",
    "Tenancy",
    "TimeChoice",
    "TimeMove",
    "Token",
    "Touch",
    "UnitOfWork",
    "UtcDateTime",
    "Variables",
    "VersionGetsStuck",
    "VersionRule",
    "Waiting",
    "WaitingInstance",
    "Way",
    "Withheld",
    "Worker",
    "WorkingCalendar",
    "WrittenDecision",
    "as_json",
    "attest",
    "before_commit",
    "begins_alone",
    "compile_expression",
    "compile_unary_tests",
    "current_revision",
    "decide",
    "describe_subjects",
    "differences",
    "distinct_replacement",
    "downgrade",
    "element_instance_id",
    "element_of",
    "events",
    "excluded_users",
    "expressions_in",
    "field_identity",
    "file_name",
    "find_subjects",
    "find_task_by",
    "fold",
    "form_ids",
    "group_by_cause",
    "has_only_engine_tables",
    "head_revision",
    "in_parts",
    "in_utf_8",
    "is_variable_path",
    "knows_revision",
    "link_targets",
    "make_final",
    "mended",
    "merge_diagrams",
    "needed_with",
    "new_decision",
    "open_database",
    "process_of",
    "read_anchors",
    "read_decisions",
    "read_variables",
    "rename_answers",
    "renamed_fields",
    "renamed_variables",
    "set_excluded_users",
    "sought_words",
    "sqlite3",
    "touched_parts",
    "upgrade",
    "upgrade_within",
    "validate",
    "validate_each",
    "verify_chains_of",
    "walk_from",
    "with_layout",
    "words_are_indexed",
    "write_variables",
    "written_decisions",
]
