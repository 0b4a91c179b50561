"""The pages for entering and correcting opinions by hand, and for printing their receipts.

In the URLs, to "key" is to type in, and a "slip" is a printed receipt with the code by which the sender can follow the
opinion. The parameter `further` continues a series of entries, and `of` lists opinion IDs.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask import flash, redirect
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Button, Code, Query, QueryOrAction
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.repeated_forms.fingerprints import form_token
from saanphaen.web.core.repeated_forms.records import was_sent_with_other_content
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing, load_round_for_entry
from saanphaen.web.participation.opinions.forms import CorrectOpinionForm, NewOpinionForm
from saanphaen.workflows.participation.opinions.intake import manual_entry
from saanphaen.workflows.participation.opinions.intake.manual_entry import EnteredOpinion
from saanphaen.workflows.participation.opinions.intake.subjects import SubjectMatcher
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionChannel

_PAGE_SIZE: Final = 40
_MAX_RECENT: Final = 5


class EntryQuery(Query):
    """Whether a series of entries continues."""

    further = Button()


class ReceiptSelection(QueryOrAction):
    """The IDs of the opinions that get receipts."""

    ids = Code(name="of")


@blueprint.get(f"{ROUND}/key")
@signed_in
@describe_route(_l("Enter opinions"), expect.DRAFT_EDITORS)
def key(cycle: str, unit: str, number: int) -> str:
    """Show the form for an opinion. In a series, it repeats the channel, day and sector of the user's last entry."""
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
        latest = _recent_entries_of_user(read, round_page)
        entry = EnteredOpinion(text="", way=OpinionChannel.PAPER, day=None)
        if latest and EntryQuery().further:
            last = EnteredOpinion.of(latest[0])
            entry = replace(last, text="", on_what="", office=last.office if last.way == OpinionChannel.AGENCY else "")
        return _render_entry_form(read, round_page, NewOpinionForm(entry), latest=latest)


@blueprint.post(f"{ROUND}/key")
@signed_in
@describe_route(_l("Enter opinions"), expect.DRAFT_EDITORS.checked)
def key_in(cycle: str, unit: str, number: int) -> ResponseReturnValue:
    """Save an opinion, and redirect to the next entry or to the receipt."""
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
    form = NewOpinionForm()

    def save_opinion(uow: UnitOfWork) -> str:
        in_transaction = load_round_for_entry(uow, cycle, unit, number)
        entry = form.to_received_opinion()
        opinion = None
        if was_sent_with_other_content(uow):  # After Back, the user may only have pressed the other button.
            opinion = manual_entry.find_entered(uow.session, in_transaction.round, entry, form=form_token())
        opinion = opinion or manual_entry.enter_manually(uow, in_transaction.round, entry, form=form_token())
        return _issue_receipts(uow, in_transaction, [opinion]) if form.slip else round_page.url("key", further=1)

    if saved := form.submit(save_opinion):
        flash(_("The opinion is in the register."), "done")
        return redirect(saved.result, code=303)
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
        return _render_entry_form(read, round_page, form, latest=_recent_entries_of_user(read, round_page)), form.status


@blueprint.get(f"{ROUND}/keyed")
@signed_in
@describe_route(_l("Entered and imported opinions"), expect.PLAN_DRAFTERS)
def keyed(cycle: str, unit: str, number: int) -> str:
    """List the opinions that were entered by hand or imported, newest first."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        query = manual_entry.staff_entered_query(round_page.round)
        count = read.session.scalars(select(func.count()).select_from(query.subquery())).one()
        page = offset_page("page", count, size=_PAGE_SIZE)
        opinions = read.session.scalars(query.order_by(Opinion.id.desc()).offset(page.offset).limit(_PAGE_SIZE)).all()
        return round_page.render("keyed.html", lines=opinions, part=page)


@blueprint.get(f"{ROUND}/keyed/<int:opinion_id>")
@signed_in
@describe_route(_l("Correct the entry"), expect.DRAFT_EDITORS)
def keyed_one(cycle: str, unit: str, number: int, opinion_id: int) -> str:
    """Show the form for correcting an entry."""
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
        opinion = manual_entry.get_staff_entered(read.session, round_page.round, opinion_id)
        return _render_entry_form(read, round_page, CorrectOpinionForm(round_page, opinion), opinion=opinion)


@blueprint.post(f"{ROUND}/keyed/<int:opinion_id>")
@signed_in
@describe_route(_l("Correct the entry"), expect.DRAFT_EDITORS.checked)
def correct_keyed(cycle: str, unit: str, number: int, opinion_id: int) -> ResponseReturnValue:
    """Save a correction."""
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
        form = CorrectOpinionForm(
            round_page, manual_entry.get_staff_entered(read.session, round_page.round, opinion_id)
        )
    if saved := form.submit(
        lambda uow: manual_entry.correct(uow, round_page.round_in(uow), opinion_id, form.to_received_opinion())
    ):
        confirm_edit(saved.result, _("The opinion is corrected; its receipt stays the same."))
        return redirect(round_page.url("key", further=1), code=303)
    with reading() as read:
        return _render_entry_form(
            read, load_round_for_entry(read, cycle, unit, number), form, opinion=form.record
        ), form.status


@blueprint.post(f"{ROUND}/slips")
@signed_in
@describe_route(_l("Print the receipt"), expect.PLAN_DRAFTERS)
def give_slips(cycle: str, unit: str, number: int) -> Response:
    """Issue receipts for the selected opinions, and redirect to the page that prints them."""

    def issue_receipts(uow: UnitOfWork) -> str:
        round_page = load_round_for_editing(uow, cycle, unit, number, allow_ended=True)
        return _issue_receipts(uow, round_page, _selected_opinions(uow, round_page))

    return redirect(transact(issue_receipts), code=303)


@blueprint.get(f"{ROUND}/slips")
@signed_in
@describe_route(_l("Printable receipts"), expect.PLAN_DRAFTERS)
def slips(cycle: str, unit: str, number: int) -> str:
    """Show receipts to be printed and cut apart."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        secret = composition().settings.secret_key
        receipts = [
            (opinion, code)
            for opinion in _selected_opinions(read, round_page)
            if (code := manual_entry.paper_receipt_of(read.session, opinion, secret))
        ]
        return round_page.render("slips.html", slips=receipts, picture_of=qr_code_svg)


def _recent_entries_of_user(read: Reading, round_page: RoundPage) -> Sequence[Opinion]:
    query = manual_entry.staff_entered_query(round_page.round).filter_by(
        channel=manual_entry.TYPED_CHANNEL, entered_by=current_user.actor.id
    )
    return read.session.scalars(query.order_by(Opinion.id.desc()).limit(_MAX_RECENT)).all()


def _render_entry_form(
    read: Reading, round_page: RoundPage, form: Form, *, opinion: Opinion | None = None, latest: Sequence[Opinion] = ()
) -> str:
    subjects = SubjectMatcher(read.session, round_page.round).names
    return round_page.render("key.html", form=form, edited_opinion=opinion, latest=latest, subjects=subjects)


def _selected_opinions(read: Reading, round_page: RoundPage) -> list[Opinion]:
    ids = [*map(int, re.findall("[0-9]{1,18}", ReceiptSelection().ids)[:_PAGE_SIZE])]
    return list(
        read.session.scalars(
            manual_entry.staff_entered_query(round_page.round).where(Opinion.id.in_(ids)).order_by(Opinion.id)
        )
    )


def _issue_receipts(uow: UnitOfWork, round_page: RoundPage, opinions: list[Opinion]) -> str:
    """Issue the missing receipts, and return the URL of the page that prints them."""
    manual_entry.issue_paper_receipts(uow, round_page.round, opinions, composition().settings.secret_key)
    return round_page.url("slips", of="-".join(str(opinion.id) for opinion in opinions))
