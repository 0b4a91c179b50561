"""The public page that checks a document by its printed code, or by the hash and office seal of its file.

The code is the start of a hash and identifies an edition (version) of a plan. The office seal is a digital signature.
"""

from __future__ import annotations

import re
import threading
from typing import Final

from flask import abort, redirect, render_template, request, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import composition, present_user, reading
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.request_limits import ordinary_limit, takes_files
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.plans.documents.views import blueprint
from saanphaen.web.plans.seals import labels as seal_labels
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH
from saanphaen.workflows.plans.documents.printed_files import recognise_file
from saanphaen.workflows.plans.documents.queries import find_editions_by_code
from saanphaen.workflows.plans.seals.verification import MAX_PDF_BYTES, check_file

_VERIFICATION_LOCK: Final = threading.Lock()  # Anybody can send files, and a check may take much memory.
_WAIT_SECONDS: Final = 3


class CodeQuery(Query):
    """The printed code to look up."""

    code = Code()


@blueprint.get("/check/", strict_slashes=False)
@public
@describe_route(_l("Check a document"), expect.ANYONE)
def ask_code() -> Response | tuple[str, int]:
    """Ask for a document's code. The full URL from the document's footer is accepted too."""
    typed = CodeQuery().code.strip()
    code = "".join(canonical(typed).rstrip("/").rpartition("/")[2].split())
    if re.fullmatch(r"[0-9A-Za-z]{1,64}", code):
        return redirect(url_for("documents.check", mark=code))
    return render_template("documents/check.html", found=(), entered_code=typed), 404 if typed else 200


@blueprint.post("/check/", strict_slashes=False)
@public
@takes_files
@describe_route(_l("Check the office seal"), expect.ANYONE.checked)
def check_seal() -> tuple[str, int]:
    """Look an uploaded file up by its hash, and check its office seal. The file is not stored."""
    upload = request.files.get("file")
    if not _VERIFICATION_LOCK.acquire(timeout=_WAIT_SECONDS):
        abort(429)
    try:
        with reading() as read:
            body = upload.read(MAX_PDF_BYTES + 1) if upload else b""
            recognised = recognise_file(read, body) if body else None
            sealed, refusal = check_file(read.session, body, read.now)
            if recognised and sealed is None:
                refusal = None  # The hash proves the file, which needs no seal.
            found = [recognised.edition] if recognised and recognised.edition else []
            if sealed and sealed.is_own and not (found or refusal):
                found = find_editions_by_code(read.session, sealed.statement.edition_hash, now=read.now)
            page = render_template(
                "documents/check.html",
                found=found,
                recognised=recognised,
                sealed=sealed,
                refusal=refusal,
                refusal_message=user_message(refusal) if refusal else "",
                seal_labels=seal_labels,
                entered_code="",
            )
    finally:
        _VERIFICATION_LOCK.release()
    return page, 422 if refusal else 200


@blueprint.app_template_global()
def largest_checked_file() -> int:
    """Return the size in bytes of the largest file that this visitor can check."""
    if not present_user().is_authenticated:
        return ordinary_limit()
    return min(MAX_PDF_BYTES, composition().settings.upload_limit)


@blueprint.get("/check/<mark>")
@public
@describe_route(_l("Check a printed form by its code"), expect.PUBLIC_RECORD)
def check(mark: str) -> tuple[str, int]:
    """Show the plan, edition, state and latest reviewing body of the document with this code."""
    with reading() as read:
        code = canonical(mark).lower()
        matches = find_editions_by_code(read.session, code, now=read.now)
        is_complete = re.fullmatch(f"[0-9a-f]{{{CODE_LENGTH},64}}", code) is not None
        page = render_template("documents/check.html", found=matches, entered_code=mark, is_complete_code=is_complete)
        return page, 200 if matches else 404


@blueprint.app_template_filter()
def paper_code(sha256: str) -> str:
    """Return the verification code printed on the documents generated from a content file."""
    return sha256[:CODE_LENGTH]
