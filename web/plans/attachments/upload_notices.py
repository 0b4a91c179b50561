"""Builds the messages after an upload about who can read the file and any earlier copy of it.

Partners are outside organisations with limited access to a plan. `FileView.partners` says from when they can read a
file.
"""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text import labels
from saanphaen.web.plans.attachments.personal_data import describe_hold
from saanphaen.workflows.plans.content.publication.editions import is_publishable_type
from saanphaen.workflows.plans.content.publication.queries import reviewable_files
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.registers import FileView
from saanphaen.workflows.plans.states import WITHHOLDABLE, FileRole


def describe_partner_access(page: PlanPage, file_id: int) -> str:
    """Return a message that states a file's role and whether partners or the public can read it."""
    file = next((candidate for candidate in _files(page) if candidate.id == file_id), None)
    if file is None:
        return ""
    kind = labels.file_role(file.role, page.summary.level)
    if file.partners == "now":
        return str(_("It is kept as “%(kind)s”: partners can read it from now on.", kind=kind))
    if file.role == FileRole.PLAN and file.partners != "never" and is_publishable_type(file.media_type):
        return str(
            _("It is kept as “%(kind)s”: anybody can download it once it is consulted on or announced.", kind=kind)
        )
    if file.partners in {"later", "submitted"}:
        return str(
            _("It is kept as “%(kind)s”: partners will read it once it is consulted on or handed in.", kind=kind)
        )
    return str(_("It is kept as “%(kind)s”: partners do not read it.", kind=kind))


def describe_readable_copies(page: PlanPage, file_ids: Collection[int], replaced: str) -> str:
    """Return a warning if partners can still read an earlier copy of a file that is closed to them.

    A copy has the same bytes or name as one of the new files, or the name of the file that they replaced.
    """
    closed = [file for file in _files(page) if file.id in file_ids and file.partners == "never"]
    if not closed:
        return ""
    hashes = {file.sha256 for file in closed}
    names = {replaced, *(file.name for file in closed)}
    open_copies = [
        file for file in _files(page) if file.partners != "never" and (file.sha256 in hashes or file.name in names)
    ]
    if not open_copies:
        return ""
    warning = _(
        "The first copy is still open to partners: “%(names)s”.",
        names="”, “".join(sorted({file.name for file in open_copies})),
    )
    remedy = _("Remove it; if it was submitted already, choose “Withhold from partners” among the plan's documents.")
    return f"{warning} {remedy}" if any(file.role in WITHHOLDABLE for file in open_copies) else str(warning)


def describe_private_books(read: Reading, plan_key: str, hashes: Collection[str]) -> list[str]:
    """Return a warning for each new book that the public will not get until a planner acts."""
    books = reviewable_files(read.session, get_document(read.session, plan_key)).books
    private = (book for book in books if book.original.sha256 in hashes and book.needs_decision)
    return [describe_hold(book.name, book.check, book.hold) for book in private if book.hold]


def _files(page: PlanPage) -> list[FileView]:
    return [*page.files, *(file for edition in page.editions for file in edition.files)]
