"""The database tables of plans (`plan_*`), with one module for each subject."""

from __future__ import annotations

from workflows.plans.models.carrying import Carrying
from workflows.plans.models.cluster import ClusterInput, DataReturn
from workflows.plans.models.consultation import Attendance, Consultation, Invitation
from workflows.plans.models.cycle import Cycle, CycleDue, CycleReissue, CycleUnit
from workflows.plans.models.cycle_rules import CycleRules
from workflows.plans.models.decision import STANDS, Decision, LeftOutStep, Observation, Pin
from workflows.plans.models.document import Document, Edition, PlanFile, Sending, Withholding
from workflows.plans.models.enclosure import EnclosureRule
from workflows.plans.models.exchange import IssuedFile, PackageKind, ReceivedFile
from workflows.plans.models.opinion import HAS_OPINIONS, IS_COUNTED, IS_IN, Effect, Opinion, OpinionGroup
from workflows.plans.models.paper_record import PaperKind, PaperRecord, WetSignatureConsent
from workflows.plans.models.reading import FileRead
from workflows.plans.models.returned import ReturnFile
from workflows.plans.models.step import Step

__all__ = [
    "HAS_OPINIONS",
    "IS_COUNTED",
    "IS_IN",
    "STANDS",
    "Attendance",
    "Carrying",
    "ClusterInput",
    "Consultation",
    "Cycle",
    "CycleDue",
    "CycleReissue",
    "CycleRules",
    "CycleUnit",
    "DataReturn",
    "Decision",
    "Document",
    "Edition",
    "Effect",
    "EnclosureRule",
    "FileRead",
    "Invitation",
    "IssuedFile",
    "LeftOutStep",
    "Observation",
    "Opinion",
    "OpinionGroup",
    "PackageKind",
    "PaperKind",
    "PaperRecord",
    "Pin",
    "PlanFile",
    "ReceivedFile",
    "ReturnFile",
    "Sending",
    "Step",
    "WetSignatureConsent",
    "Withholding",
]
