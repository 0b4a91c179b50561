"""Uploads a new version. All problems are reported together, and valid files await a second administrator."""

from __future__ import annotations

from collections.abc import Sequence

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import DeploymentRejected, Draft, ProcessDefinition, Severity, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Button, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.approvers import find_draft_approvers
from saanphaen.web.processes.drafts.forms import (
    ProposalForm,
)
from saanphaen.web.processes.drafts.uploads import VersionUpload, read_upload
from saanphaen.web.processes.drafts.whole_versions import submit_version
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problems
from saanphaen.web.processes.versions.page import author_of
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
from saanphaen.workflows.simulation.test_runs.scenarios import inherit_scenarios

_MAX_CONCURRENT_VERSIONS = 20


class UploadAction(Action):
    """What the upload page showed."""

    seen = Parameter(int)
    asked_for_grounds = Button(name="v:grounds")  # The field is sent even if it is empty.


@blueprint.get("/processes/deploy")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The form for a new version"), expect.ADMINS)
def deploy() -> str:
    """Ask for the files of a new version."""
    with reading() as read:
        return _render_page(read, VersionUpload(newest_seen_id=_newest_definition_id(read)), ProposalForm())


@blueprint.post("/processes/deploy")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Propose a new version by its files"), expect.ADMINS)
def deploy_submit() -> tuple[str, int] | Response:
    """Propose the uploaded files, or report everything that prevents it."""
    # The ID of the newest version when the page was opened, with which concurrent deployments are detected.
    seen_version_id = UploadAction().seen
    upload = read_upload(newest_seen_id=seen_version_id or 0, config=composition().engine.config)
    with reading() as read:
        problems = [] if upload.errors else read.deployments.check_proposed(upload.files)
        # A version that alters a legally required step must cite its grounds: the change of law that allows it.
        needs_grounds = any(problem.rule in NEED_GROUNDS for problem in problems)
        grounds = needs_grounds or bool(upload.errors and UploadAction().asked_for_grounds)
        form = ProposalForm(ask_legal_grounds=grounds)
        if not form.validate() or upload.errors:
            is_refused = any(problem.severity is Severity.ERROR for problem in problems)
            return _render_page(
                read, upload, form, describe_problems(problems, upload.files) if is_refused else ()
            ), 422
    proposal_fields = form.details()

    def submit(uow: UnitOfWork) -> Draft:
        proposal = uow.proposals.submit(upload.files, **proposal_fields)
        inherit_scenarios(uow, proposal)  # The approver sees whether the scenarios still pass.
        return proposal

    try:
        draft = submit_version(submit)
    except DeploymentRejected as rejected:
        with reading() as read:
            return _render_page(read, upload, form, describe_problems(rejected.problems, upload.files)), 422
    with reading() as read:
        for other, author in _concurrent_deployments(read, draft, upload):
            facts = {"name": translated(other.name) or other.key, "version": other.version, "by": author}
            flash(
                _("While you were working, %(by)s deployed “%(name)s” version %(version)s. Compare the two.", **facts),
                "due",
            )
    return redirect(url_for("processes.draft", draft_id=draft.id), code=303)


def _render_page(
    read: Reading, upload: VersionUpload, form: ProposalForm, problems: Sequence[DescribedProblem] = ()
) -> str:
    services = composition()
    return render_template(
        "processes/deploy.html",
        upload=upload,
        form=form,
        problems=problems,
        config=services.engine.config,
        limit=services.settings.upload_limit,
        approvers=find_draft_approvers(read),
        is_single_administrator=services.settings.single_administrator,
    )


def _concurrent_deployments(read: Reading, draft: Draft, upload: VersionUpload) -> list[tuple[ProcessDefinition, str]]:
    """Return the versions of the same processes that others deployed since the page was opened."""
    others = [
        version
        for bundle in read.drafts.bundles(draft.id)
        for version in read.deployments.find(process_id=bundle.process.id, limit=_MAX_CONCURRENT_VERSIONS)
        if version.id > upload.newest_seen_id
        and version.deployment_id != draft.deployment_id
        and version.author != current_user.person_id
    ]
    names = directory().names_of(read.session, {other.author for other in others})
    return [(other, author_of(other, names)) for other in others]


def _newest_definition_id(read: Reading) -> int:
    versions = read.deployments.find(limit=1)
    return versions[0].id if versions else 0
