"""The page of the machinery, and the watch over the workers that every page of an administrator keeps."""

from __future__ import annotations

from flask import render_template
from flask_login import current_user

from web.administration.backups.nightly_folder import last_good
from web.administration.operations.restart_advice import how_to_start_a_worker
from web.administration.operations.views import blueprint
from web.administration.operations.worker_status import read_vital_signs, silent_since
from web.core.composition import composition, reading
from web.core.config.nightly_timer import next_backup
from web.core.permissions.route_guards import background, concerns_role, requires_role
from workflows.organization.authority import administers
from workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/operations/health")
@requires_role(ADMINISTRATOR)
def health() -> str:
    """Show the workers, what waits for them, what nobody tries any more, the last good backup and the next."""
    with reading() as read:
        signs = read_vital_signs(read)
        now = read.now
    settings = composition().settings
    folder = settings.backup_dir
    following = next_backup(folder, now, own_file=settings.own_file) if settings.settings else None
    return render_template(
        "operations/health.html", signs=signs, backup=last_good(folder), following=following, now=now
    )


@blueprint.get("/operations/watch")
@concerns_role(ADMINISTRATOR)
@background
def watch() -> str:
    """Answer the banner that says that no worker lives; empty while one does. Pages ask for it by themselves."""
    administrator = next(held for held in current_user.capacities if administers(held.groups))
    with reading() as read:
        silent, seen = silent_since(read.session, read.now)
        return render_template(
            "operations/_watch.html",
            silent=silent,
            seen=seen,
            how_to_start=how_to_start_a_worker(composition().settings),
            administrator=administrator,
        )
