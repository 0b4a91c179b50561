"""The system health page, and the banner that warns administrators on every page when no worker is running."""

from __future__ import annotations

from flask import render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.administration.backups.nightly_folder import last_sound_backup_at
from saanphaen.web.administration.operations.restart_advice import how_to_start_a_worker
from saanphaen.web.administration.operations.views import blueprint
from saanphaen.web.administration.operations.worker_status import read_system_health, silent_since
from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.config.nightly_timer import next_backup
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, requires_role, requires_role_in_any_position
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/operations/health")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Workers and their queues"), expect.ADMINS)
def health() -> str:
    """Show the workers, their backlogs, the abandoned work, and the last and next backups."""
    with reading() as read:
        status = read_system_health(read)
        now = read.now
    settings = composition().settings
    folder = settings.backup_dir
    # `settings.settings` is the path of the settings file, if there is one.
    next_backup_at = next_backup(folder, now, own_file=settings.own_file) if settings.settings else None
    return render_template(
        "operations/health.html",
        health=status,
        last_backup_at=last_sound_backup_at(folder),
        next_backup_at=next_backup_at,
        now=now,
    )


@blueprint.get("/operations/watch")
@requires_role_in_any_position(ADMINISTRATOR)
@background
@describe_route(_l("Worker status"), expect.ADMINS)
def watch() -> str:
    """Render the banner that warns that no worker is running, or nothing if one is. Pages poll this URL."""
    # The user may currently be working in another of their positions (capacities).
    administrator = next(capacity for capacity in current_user.capacities if administers(capacity.groups))
    with reading() as read:
        silent, last_seen_at = silent_since(read.session, read.now)
        return render_template(
            "operations/_watch.html",
            no_worker_alive=silent,
            last_seen_at=last_seen_at,
            how_to_start=how_to_start_a_worker(composition().settings),
            administrator=administrator,
        )
