"""The buttons of the auditor: verify the whole trail, and take it along to verify it elsewhere."""

from __future__ import annotations

import tempfile
import zipfile
from contextlib import ExitStack
from pathlib import Path
from typing import IO, Final

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.administration.audit import verification
from web.administration.audit.anchors.delivery import write_anchor
from web.administration.audit.anchors.exports import write_guide, write_history
from web.administration.audit.verification_status import proof_of
from web.administration.audit.views import blueprint
from web.core.composition import composition, reading, transact
from web.core.http.downloads import download
from web.core.permissions.route_guards import background, requires_role
from web.core.text.formatting import bangkok_date
from workflows.organization.authority import AUDITOR

PATIENCE: Final = 2.0  # seconds: what is verified by then needs no bar


@blueprint.post("/check")
@requires_role(AUDITOR)
def check() -> Response:
    """Begin to verify all chains and anchors, unless that goes on already."""
    parts = composition()
    transact(verification.request_check)
    verifier = verification.Verifier(parts.engine, parts.settings)
    verifier(parts.engine.clock.now())
    verifier.wait(PATIENCE)
    return redirect(url_for("audit.index"), code=303)


@blueprint.get("/check")
@requires_role(AUDITOR)
@background
def progress() -> str:
    """Tell the page how far the verification is."""
    with reading() as read:
        return render_template("audit/_proof.html", proof=proof_of(read))


@blueprint.post("/export")
@requires_role(AUDITOR)
def export() -> Response:
    """Answer what `saanphaen audit export --history` writes, as one file; it is kept who took it."""
    today = bangkok_date(transact(lambda uow: verification.keep_run(uow, verification.EXPORT).started_at))
    try:
        packed = _packed()
    except OSError:
        flash(_("The server has no disk space for the export. Ask the operator for it: saanphaen audit export."), "due")
        return redirect(url_for("audit.index"), code=303)
    return download(packed, f"audit-{today}.zip", "application/zip")


def _packed() -> IO[bytes]:
    """Return the export in a file without a name, which goes when it is closed."""
    parts = composition()
    with tempfile.TemporaryDirectory(prefix="saanphaen-audit-") as name, ExitStack() as unfinished:
        folder = Path(name)
        for signed in parts.engine.anchors():
            write_anchor(folder, signed)
        write_guide(folder, verification.public_keys(parts.settings))
        write_history(parts.engine, folder / "history.txt", lambda _done, _total: None)
        packed = unfinished.enter_context(tempfile.TemporaryFile())
        with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            for path in sorted(folder.iterdir()):
                archive.write(path, path.name)
        packed.seek(0)
        unfinished.pop_all()
    return packed
