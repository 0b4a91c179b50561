"""Completes the blueprint of the process pages: each module below adds its routes when it is imported."""

from __future__ import annotations

import web.processes.drafts.approvers
import web.processes.drafts.comment_views
import web.processes.drafts.views
import web.processes.editor.conflicts
import web.processes.editor.decisions.views
import web.processes.editor.files
import web.processes.editor.forms.views
import web.processes.editor.step_edits
import web.processes.editor.steps.condition
import web.processes.editor.steps.undo
import web.processes.editor.steps.views
import web.processes.editor.views
import web.processes.instances.optional_work
import web.processes.instances.views
import web.processes.migrations.preview
import web.processes.migrations.progress
import web.processes.migrations.views
import web.processes.repairs.requests
import web.processes.repairs.views
import web.processes.roles
import web.processes.start
import web.processes.test_runs.scenarios
import web.processes.test_runs.simulated_services
import web.processes.test_runs.views
import web.processes.translations
import web.processes.versions.compare
import web.processes.versions.deploy
import web.processes.versions.exports
import web.processes.versions.restore
import web.processes.versions.running_plans
import web.processes.versions.views  # noqa: F401
from web.processes.blueprint import blueprint

__all__ = ["blueprint"]
