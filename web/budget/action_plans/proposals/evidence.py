"""Serves an evidence file to users who may read a proposal that cites it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from flask import abort, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.budget.action_plans.proposals.loading import accessible_plan, blueprint, load_proposal_workspace
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.stored_files import SAVED_POLICY, damaged_file_response
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.plan_page.page import require_visible_plan
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile
from saanphaen.workflows.plans.content.annual.requests import evidence_files
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.states import EditionState


@blueprint.get("/evidence/<sha256>")
@signed_in
@describe_route(_l("Evidence of readiness"), expect.OWN_PROVINCE_STAFF, trace=_l("File access is logged."))
def evidence_file(document_id: int, sha256: str) -> Response:
    """Download a file after checking it against its hash."""
    with reading() as read:
        cited = (evidence_files(content).get(sha256) for content in _readable_versions(read, document_id))
        evidence = next(filter(None, cited), None) or abort(404)
    store = composition().files
    if not is_intact(store, sha256):
        return damaged_file_response(sha256)
    log_file_access(
        UnattachedFile(document_id, evidence.file_name, sha256), FileAccessMethod.SAVED, is_continuation=False
    )
    response = download(store.open(sha256), evidence.file_name, evidence.media_type)
    response.headers["Content-Security-Policy"] = SAVED_POLICY
    return response


@blueprint.app_template_global()
def evidence_url(plan_key: str, sha256: str) -> str:
    """Return a file's URL on pages that know only the content."""
    with current_or_new_reading() as read:
        return url_for("proposals.evidence_file", document_id=get_document(read.session, plan_key).id, sha256=sha256)


def _readable_versions(read: Reading, document_id: int) -> Iterator[Content]:
    """Yield the content that the user may read: the working copy first, and then the sealed editions."""
    with suppress(NotAuthorized):
        yield load_proposal_workspace(read, document_id)[0].content
    for edition, file in reversed(
        readable_contents(read, require_visible_plan(read, current_user, accessible_plan(read, document_id)))
    ):
        if edition.state != EditionState.DRAFT:
            yield content_from_file(sealed_bytes(read.session, file.sha256))
