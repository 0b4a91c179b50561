"""Views that verify the whole audit log, or export it for verification elsewhere.

The log has one hash chain for each process instance, and anchors are signed checkpoints of these chains.
"""

from __future__ import annotations

import tempfile
import zipfile
from contextlib import ExitStack
from typing import IO, Final

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.administration.audit import verification
from saanphaen.web.administration.audit.verification_status import load_verification_status
from saanphaen.web.administration.audit.views import blueprint
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, requires_role
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.workflows.core.files.scratch import scratch_folder
from saanphaen.workflows.organization.authority import AUDITOR

WAIT_SECONDS: Final = 2.0  # A verification that finishes within this time needs no progress bar.


@blueprint.post("/check")
@requires_role(AUDITOR)
@describe_route(_l("Verify chains and anchors"), expect.AUDITORS_ONLY)
def check() -> Response:
    """Start verifying all chains and anchors, unless a verification is already running."""
    services = composition()
    transact(verification.request_check)
    verifier = verification.Verifier(services.engine, services.settings)
    # Calling the verifier starts it in a background thread.
    verifier(services.engine.clock.now())
    verifier.wait(WAIT_SECONDS)
    return redirect(url_for("audit.index"), code=303)


@blueprint.get("/check")
@requires_role(AUDITOR)
@background
@describe_route(_l("Verification progress"), expect.AUDITORS_ONLY)
def progress() -> str:
    """Render the progress of the verification."""
    with reading() as read:
        return render_template("audit/_proof.html", proof=load_verification_status(read))


@blueprint.post("/export")
@requires_role(AUDITOR)
@describe_route(_l("Export the whole history"), expect.AUDITORS_ONLY)
def export() -> Response:
    """Download the output of `saanphaen audit export --history` as a ZIP file, and record who requested it."""
    today = bangkok_date(transact(lambda uow: verification.record_audit_run(uow, verification.EXPORT).started_at))
    try:
        zip_file = _build_export_archive()
    except OSError:
        # "due" is the flash style for warnings.
        flash(_("The server has no disk space for the export. Ask the operator for it: saanphaen audit export."), "due")
        return redirect(url_for("audit.index"), code=303)
    return download(zip_file, f"audit-{today}.zip", "application/zip")


def _build_export_archive() -> IO[bytes]:
    """Return the export as a temporary ZIP file, which is deleted when it is closed."""
    from saanphaen.web.administration.audit.anchors.delivery import write_anchor
    from saanphaen.web.administration.audit.anchors.exports import write_guide, write_history
    from saanphaen.web.administration.audit.anchors.trusted_keys import public_keys

    services = composition()
    with scratch_folder() as folder, ExitStack() as cleanup:
        for signed in services.engine.anchors():
            write_anchor(folder, signed)
        write_guide(folder, public_keys(services.settings))
        write_history(services.engine, folder / "history.txt", lambda _done, _total: None)
        zip_file = cleanup.enter_context(tempfile.TemporaryFile())
        with zipfile.ZipFile(zip_file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            for path in sorted(folder.iterdir()):
                archive.write(path, path.name)
        zip_file.seek(0)
        cleanup.pop_all()
    return zip_file
