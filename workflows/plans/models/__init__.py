"""The database tables of plans (`plan_*`), with one module for each subject."""

from __future__ import annotations

from saanphaen.workflows.plans.models.carrying import Carrying
from saanphaen.workflows.plans.models.cluster import ClusterInput, DataReturn
from saanphaen.workflows.plans.models.consultation import Attendance, Consultation, Invitation
from saanphaen.workflows.plans.models.cycle import Cycle, CycleDue, CycleRescheduling, CycleUnit
from saanphaen.workflows.plans.models.cycle_rules import CycleRules
from saanphaen.workflows.plans.models.decision import (
    IS_CURRENT_DECISION,
    Decision,
    Delivery,
    Observation,
    Pin,
    SkippedPlanStep,
)
from saanphaen.workflows.plans.models.document import Document, Edition, PlanFile, Sending, Withholding
from saanphaen.workflows.plans.models.exchange import IssuedFile, PackageKind, ReceivedFile
from saanphaen.workflows.plans.models.opinion import (
    HAS_OPINIONS,
    IS_ADMITTED,
    IS_COUNTED,
    Effect,
    Opinion,
    OpinionGroup,
)
from saanphaen.workflows.plans.models.paper_record import PaperRecord, PaperRecordKind, WetSignatureConsent
from saanphaen.workflows.plans.models.reading import FileRead
from saanphaen.workflows.plans.models.required_files import RequiredFileRule
from saanphaen.workflows.plans.models.returned import ReturnFile
from saanphaen.workflows.plans.models.step import PlanStep

__all__ = [
    "HAS_OPINIONS",
    "IS_ADMITTED",
    "IS_COUNTED",
    "IS_CURRENT_DECISION",
    "Attendance",
    "Carrying",
    "ClusterInput",
    "Consultation",
    "Cycle",
    "CycleDue",
    "CycleRescheduling",
    "CycleRules",
    "CycleUnit",
    "DataReturn",
    "Decision",
    "Delivery",
    "Document",
    "Edition",
    "Effect",
    "FileRead",
    "Invitation",
    "IssuedFile",
    "Observation",
    "Opinion",
    "OpinionGroup",
    "PackageKind",
    "PaperRecord",
    "PaperRecordKind",
    "Pin",
    "PlanFile",
    "PlanStep",
    "ReceivedFile",
    "RequiredFileRule",
    "ReturnFile",
    "Sending",
    "SkippedPlanStep",
    "WetSignatureConsent",
    "Withholding",
]
