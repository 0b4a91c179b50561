"""Telling the public of a round: its link and poster, and what the unit says of its forum."""

from __future__ import annotations

from flask import flash, redirect, request
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import reading, transact
from web.core.display.qr_codes import picture_of
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import whole
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import open_round, open_to_work
from workflows.participation.opinions import forums
from workflows.participation.opinions.early_closing import may_order
from workflows.participation.opinions.public_queries import as_public, draft_books, find_draft


@blueprint.get(f"{ROUND}/announce")
@signed_in
def announce(cycle: str, unit: str, number: int) -> str:
    """Show what the public sees, and by what to lead it there."""
    with reading() as read:
        opened = open_round(read, cycle, unit, number)
        notes, revision = forums.notes_of(read.session, opened.round)
        return opened.render(
            "announce.html",
            heard=as_public(read.session, opened.round, now=read.now),
            books=(books := draft_books(read.session, opened.round)),
            is_readable=bool(books or find_draft(read.session, opened.round)),
            may_shorten=may_order(read, opened.round.document, current_user.actor),
            notes=notes,
            revision=revision,
            longest=forums.LONGEST,
            picture_of=picture_of,
        )


@blueprint.post(f"{ROUND}/announce")
@signed_in
def save_forum(cycle: str, unit: str, number: int) -> Response:
    """Keep the notes on the forum."""

    def save(uow: UnitOfWork) -> str:
        opened = open_to_work(uow, cycle, unit, number)
        said = {name: whole(request.form.get(name, "").strip(), forums.LONGEST) for name in forums.FIELDS}
        forums.save_notes(uow, opened.round, said, revision=request.form.get("revision", 0, type=int))
        return opened.url("announce")

    back = transact(save)
    flash(_("The notes on the forum are saved."), "done")
    return redirect(back, code=303)
