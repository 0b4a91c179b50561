"""What is said after an upload of who reads it, and of a first copy that partners still read."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from web.core.text import labels
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import FileView
from workflows.plans.states import WITHHOLDABLE


def told_readers(page: PlanPage, file_id: int) -> str:
    """Return as what a file is kept, and whether partners read it."""
    file = next((one for one in _files(page) if one.id == file_id), None)
    if file is None:
        return ""
    kind = labels.file_role(file.role, page.summary.level)
    if file.partners == "now":
        return str(_("It is kept as “%(kind)s”: partners can read it from now on.", kind=kind))
    if file.partners in {"later", "submitted"}:
        return str(
            _("It is kept as “%(kind)s”: partners will read it once it is consulted on or handed in.", kind=kind)
        )
    return str(_("It is kept as “%(kind)s”: partners do not read it.", kind=kind))


def told_still_open(page: PlanPage, file_ids: Collection[int], replaced: str) -> str:
    """Return which files stay open to partners that have the bytes or the name of closed ones, or gave way to them."""
    closed = [one for one in _files(page) if one.id in file_ids and one.partners == "never"]
    if not closed:
        return ""
    hashes, names = {one.sha256 for one in closed}, {replaced, *(one.name for one in closed)}
    first = [one for one in _files(page) if one.partners != "never" and (one.sha256 in hashes or one.name in names)]
    if not first:
        return ""
    told = _(
        "The first copy is still open to partners: “%(names)s”.", names="”, “".join(sorted({one.name for one in first}))
    )
    remedy = _("Remove it; if it was submitted already, choose “Withhold from partners” among the plan's documents.")
    return f"{told} {remedy}" if any(one.role in WITHHOLDABLE for one in first) else str(told)


def _files(page: PlanPage) -> list[FileView]:
    return [*page.files, *(file for edition in page.editions for file in edition.files)]
