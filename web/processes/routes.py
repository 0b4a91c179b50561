"""Completes the blueprint of the process pages: each module below adds its routes when it is imported."""

from __future__ import annotations

import saanphaen.web.processes.drafts.approvers
import saanphaen.web.processes.drafts.comment_views
import saanphaen.web.processes.drafts.views
import saanphaen.web.processes.editor.conflicts
import saanphaen.web.processes.editor.decisions.views
import saanphaen.web.processes.editor.files
import saanphaen.web.processes.editor.forms.views
import saanphaen.web.processes.editor.step_edits
import saanphaen.web.processes.editor.steps.condition
import saanphaen.web.processes.editor.steps.undo
import saanphaen.web.processes.editor.steps.views
import saanphaen.web.processes.editor.views
import saanphaen.web.processes.instances.optional_work
import saanphaen.web.processes.instances.views
import saanphaen.web.processes.migrations.preview
import saanphaen.web.processes.migrations.progress
import saanphaen.web.processes.migrations.views
import saanphaen.web.processes.repairs.requests
import saanphaen.web.processes.repairs.views
import saanphaen.web.processes.roles
import saanphaen.web.processes.start
import saanphaen.web.processes.test_runs.scenarios
import saanphaen.web.processes.test_runs.simulated_services
import saanphaen.web.processes.test_runs.views
import saanphaen.web.processes.translations
import saanphaen.web.processes.versions.compare
import saanphaen.web.processes.versions.deploy
import saanphaen.web.processes.versions.exports
import saanphaen.web.processes.versions.restore
import saanphaen.web.processes.versions.running_plans
import saanphaen.web.processes.versions.views  # noqa: F401
from saanphaen.web.processes.blueprint import blueprint

__all__ = ["blueprint"]
