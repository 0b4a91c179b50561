"""The page that compares two versions of a process side by side."""

from __future__ import annotations

from typing import Final

from flask import abort, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.engine import ProcessDefinition
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.changes.versions import changed_ids_by_kind, changes_between

VERSIONS_TO_CHOOSE: Final = 100


class ComparisonQuery(Query):
    """The two versions to compare."""

    before = Parameter(int)
    after = Parameter(int)


@blueprint.get("/processes/<int:definition_id>/compare")
@requires_admin_or_auditor
@describe_route(_l("Two versions of a process compared"), expect.RECORD_ADMINS_AND_AUDITORS)
def compare(definition_id: int) -> str:
    """Show how a version differs from another, which by default is the version before it."""
    query = ComparisonQuery()
    with reading() as read:
        definition = read.deployments.get(definition_id)
        after = _chosen_version(read, query.after, definition) or definition
        earlier = read.deployments.find(process_id=definition.key, after=after.id, limit=1)
        before = _chosen_version(read, query.before, definition) or (earlier[0] if earlier else after)
        changes = changes_between(read, read.deployments.bundle(before.id), read.deployments.bundle(after.id))
        return render_template(
            "processes/compare.html",
            before=before,
            after=after,
            changes=changes,
            marks=changed_ids_by_kind(changes),
            versions=read.deployments.find(process_id=definition.key, limit=VERSIONS_TO_CHOOSE),
        )


def _chosen_version(read: Reading, version_id: int | None, definition: ProcessDefinition) -> ProcessDefinition | None:
    """Return the version that the user chose for one side of the comparison, or None."""
    if version_id is None:
        return None
    version = read.deployments.get(version_id)
    if version.key != definition.key:
        abort(404)
    return version
