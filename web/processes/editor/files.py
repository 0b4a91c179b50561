"""The page for replacing or removing a draft's files, for problems that no editor can fix."""

from __future__ import annotations

from collections.abc import Mapping

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import DeploymentRejected, InvalidArgument, LimitExceeded
from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.file_pages import save_file_changes
from saanphaen.web.processes.drafts.uploads import diagrams_for_editor, read_upload
from saanphaen.web.processes.editor.quick_fixes import is_of_a_file
from saanphaen.web.processes.inputs import RevisionAction
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.web.processes.text.grouped_findings import grouped_findings
from saanphaen.workflows.organization.roles import ADMINISTRATOR

blueprint.add_app_template_global(is_of_a_file)


class FileChange(RevisionAction):
    """The file to remove, unless files are uploaded."""

    remove = Parameter(str)


@blueprint.get("/processes/drafts/<int:draft_id>/files")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The files of a draft"), expect.RECORD_ADMINS)
def draft_files(draft_id: int) -> str:
    """List the files of a draft with their validation results."""
    return _render_files_page(draft_id)


@blueprint.post("/processes/drafts/<int:draft_id>/files")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Replace a file of a draft, or remove it"), expect.RECORD_ADMINS.checked)
def change_draft_files(draft_id: int) -> Response | tuple[str, int]:
    """Remove one file, or upload files that replace those with the same names."""
    action = FileChange()
    changes: Mapping[str, bytes | None] = {action.remove or "": None}
    if action.remove is None:
        upload = read_upload(newest_seen_id=0, config=composition().engine.config)
        if upload.errors:
            return _render_files_page(draft_id, upload.errors[0].message), 422
        try:
            changes = {**upload.files, **diagrams_for_editor(upload.files)}
        except DeploymentRejected as error:
            return _render_files_page(draft_id, describe_problems(error.problems)[0].message_with_place), 422
    try:
        is_changed = save_file_changes(draft_id, lambda _files: changes, revision=action.revision)
    except (InvalidArgument, LimitExceeded):
        return _render_files_page(
            draft_id,
            _("A draft needs a diagram or a decision, and can have at most 200 files, each within the size limit."),
        ), 422
    confirm_edit(is_changed, _("The files are changed, and checked again."))
    return redirect(url_for("processes.draft_files", draft_id=draft_id), code=303)


def _render_files_page(draft_id: int, error_message: str = "") -> str:
    with reading() as read:
        draft = read.drafts.get(draft_id)
        files = read.drafts.files(draft_id)
        problems = grouped_findings(read, read.drafts.problems(draft_id), files)
        return render_template(
            "processes/draft_files.html", draft=draft, files=files, problems=problems, refused=error_message
        )
