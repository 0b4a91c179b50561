"""The link that lets an administrator rescue a stuck instance with a corrected version of its process."""

from __future__ import annotations

from flask import url_for

from saanphaen.engine import Instance, InstanceState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.route_guards import opens


def rescue_url(read: Reading, instance: Instance | None) -> str:
    """Return the migration preview of this one instance, if a newer version exists and the user may migrate."""
    if instance is None or instance.state is not InstanceState.ACTIVE or not opens("processes.migration"):
        return ""
    newest = read.deployments.latest(instance.process_id).id
    if newest == instance.definition_id:
        return ""
    return url_for("processes.migration", definition_id=instance.definition_id, to=newest, only=instance.id)
