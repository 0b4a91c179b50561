"""The page for publicising a consultation round.

It has the round's public link, its poster and the unit's notes on the forum, which is the round's public meeting.
"""

from __future__ import annotations

from flask import redirect
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.forms import ForumForm
from saanphaen.workflows.participation.opinions import forums
from saanphaen.workflows.participation.opinions.early_closing import may_order_early_closing
from saanphaen.workflows.participation.opinions.public_queries import as_public, draft_books, find_draft


@blueprint.get(f"{ROUND}/announce")
@signed_in
@describe_route(_l("Publicise"), expect.PLAN_STAFF_AND_REVIEWERS)
def announce(cycle: str, unit: str, number: int) -> str:
    """Show what the public can see of a round, with the link and the poster that lead there."""
    with reading() as read:
        return _render_announcement(read, load_round_page(read, cycle, unit, number))


@blueprint.post(f"{ROUND}/announce")
@signed_in
@describe_route(_l("Notes on a forum for the public"), expect.DRAFT_EDITORS)
def save_forum(cycle: str, unit: str, number: int) -> ResponseReturnValue:
    """Save the notes on the forum."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        form = ForumForm(round_page, forums.forum_notes_of(read.session, round_page.round))
    if saved := form.submit(lambda uow: forums.save_notes(uow, round_page.round_in(uow), form.values)):
        confirm_edit(saved.result, _("The notes on the forum are saved."))
        return redirect(round_page.url("announce"), code=303)
    with reading() as read:
        return _render_announcement(read, load_round_page(read, cycle, unit, number), form), form.status


def _render_announcement(read: Reading, round_page: RoundPage, form: ForumForm | None = None) -> str:
    notes = forums.forum_notes_of(read.session, round_page.round)
    books = draft_books(read.session, round_page.round)
    return round_page.render(
        "announce.html",
        heard=as_public(read.session, round_page.round, now=read.now),
        books=books,
        is_readable=bool(books or find_draft(read.session, round_page.round)),
        may_shorten=may_order_early_closing(read, round_page.round.document, current_user.actor),
        notes=notes,
        # The links to the PDFs change with the notes that they print, so that no cache serves an older one.
        revision=forums.forum_notes_revision(read.session, round_page.round),
        form=form or ForumForm(round_page, notes),
        picture_of=qr_code_svg,
    )
