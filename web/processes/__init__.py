"""Processes for administrators: versions, their diagrams and runs, and the way of a change into force and back."""

from __future__ import annotations

from web.core.panels import Panels
from web.processes import drafts, roles, runs, start, versions
from web.processes.blueprint import blueprint
from web.processes.drafts import comments, presence
from web.processes.editor import conflicts, decisions, forms, views
from web.processes.editor.steps import views as steps
from web.processes.migrations import blocked, progress
from web.processes.migrations import views as migrating
from web.processes.repairs import requests
from web.processes.repairs import views as repairing
from web.processes.runs import optional_work
from web.processes.runs.earlier_answers import earlier_panel
from web.processes.trials import scenarios, system
from web.processes.trials import views as trying
from web.processes.versions import compare, deploy, restore, standing


def install_panels(panels: Panels) -> None:
    """Offer to the task page what this room knows of the installation's own processes."""
    panels.add_subjects(start.name_matters)
    panels.add_panel(earlier_panel, order=1)


__all__ = [
    "blocked",
    "blueprint",
    "comments",
    "compare",
    "conflicts",
    "decisions",
    "deploy",
    "drafts",
    "forms",
    "install_panels",
    "migrating",
    "optional_work",
    "presence",
    "progress",
    "repairing",
    "requests",
    "restore",
    "roles",
    "runs",
    "scenarios",
    "standing",
    "start",
    "steps",
    "system",
    "trying",
    "versions",
    "views",
]
