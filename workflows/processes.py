"""Lists the contracts of the shipped processes and the bindings of their records."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from workflows.action_plans.ministries.objections import OBJECTION
from workflows.action_plans.process.contracts import ACTION_CYCLE, ACTION_PLAN
from workflows.bindings.binding import Binding
from workflows.budget.follow_up import YEAR
from workflows.committees.process import MEETING
from workflows.content.assignments.submit_parts import PART
from workflows.data_requests.process import PLAN_REQUESTS, UPDATE_REQUEST
from workflows.evaluation.commands import YEAR_EVALUATION
from workflows.monitoring.reports.tasks import REPORT
from workflows.monitoring.signals.commands import WARNING
from workflows.monitoring.visits.tasks import CHECK_REQUEST, VISIT
from workflows.opinions.contract import CONSULTATION
from workflows.opinions.owners import OFFICE_ANSWERS
from workflows.partnerships.offers import OFFER
from workflows.partnerships.process import AGREEMENT
from workflows.partnerships.tasks import COMMITMENT
from workflows.plans.contracts import CLUSTER_PLAN
from workflows.plans.review.contracts import EXTERNAL_REVIEW, NATIONAL_REVIEW
from workflows.plans.schedule.contract import PLANNING_CYCLE
from workflows.process_contracts import Contract
from workflows.project_changes.decisions import CHANGE
from workflows.registration import audit

BINDINGS: Final[tuple[Binding[Any], ...]] = (
    PLAN_REQUESTS,
    PART,
    OFFICE_ANSWERS,
    OBJECTION,
    YEAR,
    YEAR_EVALUATION,
    CHANGE,
    REPORT,
    WARNING,
    VISIT,
    CHECK_REQUEST,
    MEETING,
    AGREEMENT,
    COMMITMENT,
    OFFER,
    UPDATE_REQUEST,
)
_UNBOUND: Final = (
    CONSULTATION,
    CLUSTER_PLAN,
    EXTERNAL_REVIEW,
    NATIONAL_REVIEW,
    PLANNING_CYCLE,
    ACTION_PLAN,
    ACTION_CYCLE,
    audit.CONTRACT,
)
CONTRACTS: Final[Mapping[str, Contract]] = {
    contract.process_id: contract for contract in (*(binding.contract for binding in BINDINGS), *_UNBOUND)
}
"""The contract of each shipped process, by its ID."""
