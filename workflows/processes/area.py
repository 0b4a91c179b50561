"""Declares the scheduled jobs and hooks that the processes area provides."""

from __future__ import annotations

from typing import Final

from saanphaen import engine
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.notifications.new_tasks.case_starters import ENDING_FACTS
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.processes.requests.results import ending_facts


def _scheduled_jobs(_authority: Authority) -> list[Ordered[engine.Duty]]:
    return [
        Ordered(70, engine.ApprovedDrafts()),
    ]


AREA: Final = AreaDeclarations(scheduled_jobs=_scheduled_jobs, provides=(ENDING_FACTS.provided_by(ending_facts),))
