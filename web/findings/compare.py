"""All that differs between an edition and an earlier one, on a page; and which one is the earlier."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from flask import make_response, render_template, request
from flask_babel import gettext as _
from sqlalchemy import select
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.route_guards import signed_in
from web.findings.blueprint import blueprint
from web.findings.changes import differences, readable_bytes
from web.plans.files import damaged, readable_content, write_down
from web.staffing.paging import AT_ONCE, part_of
from workflows.content.errors import SealBroken
from workflows.content.sealing import bytes_of
from workflows.content.side_by_side import side_by_side
from workflows.plans.copies import announced_last
from workflows.plans.enclosures import SIGNING
from workflows.plans.models import Document, Edition, Sending
from workflows.plans.read_log import ReadingWay
from workflows.plans.states import EditionState


class Earlier(NamedTuple):
    """The content with which an edition is compared, and what it is to the reader."""

    called: str
    written: bytes


@blueprint.get("/plans/<cycle>/<unit>/files/<int:file_id>/content/compare")
@signed_in
def compare(cycle: str, unit: str, file_id: int) -> Response:
    """Show the changes since the usual earlier edition, or that of the number `since`, to whoever reads both."""
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        edition = read.session.get_one(Edition, file.edition_id)
        try:
            written = bytes_of(read.session, file)
        except SealBroken:
            return damaged(file)
        earlier = earlier_than(read, document, edition, request.args.get("since", ""))
        changes = part = None
        if earlier is not None:
            compared = side_by_side(earlier.written, written)
            part = part_of("page", len(compared.changes))
            changes = differences(read, document, compared, file.id, slice(part.skip, part.skip + AT_ONCE))
        page = render_template(
            "findings/compare.html", document=document, edition=edition, file=file, cycle=cycle, unit=unit,
            earlier=earlier, changes=changes, part=part,
        )  # fmt: skip
    write_down(file, ReadingWay.SHOWN, goes_on="page" in request.args)
    return make_response(page)


def earlier_than(read: Reading, document: Document, edition: Edition, number: str = "") -> Earlier | None:
    """Return the first that the person reads of those with which an edition is compared, or the one of a number."""
    for other in filter(None, _tried(read, document, edition, number)):
        if found := readable_bytes(read, other):
            is_own = found.document.id == document.id
            return Earlier(_("Edition %(number)s", number=other.number) if is_own else found.document.title, found.file)
    return None


def _tried(read: Reading, document: Document, edition: Edition, number: str) -> Iterator[Edition | None]:
    """Yield the edition that was signed last, the plan announced before, and the edition before this one."""
    session = read.session
    before = select(Edition).where(Edition.document_id == document.id, Edition.number < edition.number)
    before = before.where(Edition.state != EditionState.DRAFT).order_by(Edition.number.desc()).limit(1)
    if number:
        if number in map(str, range(1, edition.number)):
            yield session.scalar(before.where(Edition.number == int(number)))
        return
    signed = select(Sending.edition_number).where(Sending.document_id == document.id, Sending.element_id == SIGNING)
    yield session.scalar(before.where(Edition.number.in_(signed)))
    yield announced_last(session, document)
    yield session.scalar(before)
