"""Declares the scheduled jobs that the processes area adds to the engine."""

from __future__ import annotations

from typing import Final

from saanphaen import engine
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.declarations import AreaDeclarations


def _scheduled_jobs(_authority: Authority) -> list[Ordered[engine.Duty]]:
    return [
        Ordered(70, engine.ApprovedDrafts()),
    ]


AREA: Final = AreaDeclarations(scheduled_jobs=_scheduled_jobs)
