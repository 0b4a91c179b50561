"""Processes for administrators: versions, their diagrams and runs, and the way of a change into force and back."""

from __future__ import annotations

import web.processes.drafts.approvers
import web.processes.drafts.comments
import web.processes.drafts.presence
import web.processes.drafts.views
import web.processes.editor.conflicts
import web.processes.editor.decisions.views

# Each of these adds its pages to the blueprint as it is imported.
import web.processes.editor.files
import web.processes.editor.forms.views
import web.processes.editor.step_edits
import web.processes.editor.steps.condition
import web.processes.editor.steps.undo
import web.processes.editor.steps.views
import web.processes.editor.views
import web.processes.migrations.held_back
import web.processes.migrations.progress
import web.processes.migrations.views
import web.processes.repairs.requests
import web.processes.repairs.views
import web.processes.roles
import web.processes.runs.optional_work
import web.processes.runs.views
import web.processes.translations
import web.processes.trials.scenarios
import web.processes.trials.system
import web.processes.trials.views
import web.processes.versions.compare
import web.processes.versions.deploy
import web.processes.versions.exports
import web.processes.versions.restore
import web.processes.versions.standing
import web.processes.versions.views  # noqa: F401
from web.core.panels import Panels
from web.processes import start
from web.processes.blueprint import blueprint
from web.processes.runs.earlier_answers import earlier_slots
from web.processes.runs.matter_standing import standing_slots


def install_panels(panels: Panels) -> None:
    """Offer to the task page what this room knows of the installation's own processes."""
    panels.add_subjects(start.name_matters)
    panels.contribute(standing_slots, order=0)
    panels.contribute(earlier_slots, order=1)


__all__ = ["blueprint", "install_panels"]
