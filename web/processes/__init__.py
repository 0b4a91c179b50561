"""Processes for administrators: versions, their diagrams and runs, and the way of a change into force and back."""

from __future__ import annotations

from web.panels import Panels
from web.processes import (
    choosing,
    comments,
    comparing,
    deploying,
    drafts,
    editing,
    forms,
    held_back,
    matters,
    meanwhile,
    migrating,
    moved,
    presence,
    putting_back,
    repair_requests,
    repairing,
    roles,
    runs,
    scenarios,
    standings,
    steps,
    tables,
    trial_answers,
    trying,
    versions,
)
from web.processes.blueprint import blueprint
from web.processes.earlier import earlier_panel


def install_panels(panels: Panels) -> None:
    """Offer to the task page what this room knows of the installation's own processes."""
    panels.add_subjects(matters.name_matters)
    panels.add_panel(earlier_panel, order=1)


__all__ = [
    "blueprint",
    "choosing",
    "comments",
    "comparing",
    "deploying",
    "drafts",
    "editing",
    "forms",
    "held_back",
    "install_panels",
    "matters",
    "meanwhile",
    "migrating",
    "moved",
    "presence",
    "putting_back",
    "repair_requests",
    "repairing",
    "roles",
    "runs",
    "scenarios",
    "standings",
    "steps",
    "tables",
    "trial_answers",
    "trying",
    "versions",
]
