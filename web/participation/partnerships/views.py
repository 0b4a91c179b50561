"""The list of a unit's agreements with partners, their pages and forms, and the offers of support.

A commitment is a partner's promise of money or help. Offers come from the public site, and a held offer may be spam. A
waiting block shows the step at which a record's process waits. `SETTLE` is the wait for all deliveries.
"""

from __future__ import annotations

import datetime as dt
from typing import Final, TypeVar

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import Select, select
from sqlalchemy.orm import selectinload

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_access, directory, present_user, reading, transact
from saanphaen.web.core.error_pages.refusals import redirect_if_refused
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Flag, Many, Parameter, Query, QueryOrAction, RecordId
from saanphaen.web.core.pagination import PAGE_SIZE, CursorPage, cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.participation.partnerships import labels
from saanphaen.web.participation.partnerships.forms import (
    DeliveryForm,
    EditAgreementForm,
    NewAgreementForm,
    ReasonForm,
    SignatureForm,
)
from saanphaen.web.participation.stakeholders.layout import add_tab, unit_frame
from saanphaen.web.processes.tasks.inbox_page.other_positions import position_for
from saanphaen.web.processes.tasks.waiting_block import waiting_block, waiting_blocks
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.partnerships import commands, deliveries, offers, queries
from saanphaen.workflows.participation.partnerships.models import (
    Commitment,
    Offer,
    Partnership,
    PartnershipEvent,
    ProofFile,
)
from saanphaen.workflows.participation.partnerships.process import AGREEMENT, SETTLE
from saanphaen.workflows.participation.partnerships.states import OfferState
from saanphaen.workflows.participation.partnerships.tasks import COMMITMENT

Row = TypeVar("Row", Commitment, Offer, Partnership, PartnershipEvent)
_UNIT_PATH: Final = "/participation/<unit>/partnerships"
_PARTNERSHIP_PATH: Final = "/partnerships/<int:partnership_id>"

blueprint = Blueprint("partnerships", __name__)
set_access_heading(blueprint, "participation")
blueprint.add_app_template_global(lambda: labels, "partnership_words")
blueprint.add_app_template_global(queries.may_deliver, "may_deliver")
add_tab("partnerships.index", _l("Partnerships"), 50, once_in=[Partnership.unit, Offer.unit])


class CommitmentFilter(Query):
    """The filters of a unit's commitments."""

    year = RecordId()
    about = Many(str)
    late = Flag()


class AgreementSource(QueryOrAction):
    """What a new agreement starts from, and whether it is only proposed."""

    offer = Parameter(int)
    about = Parameter(str)
    propose = Flag()


class OfferInputs(QueryOrAction):
    """Which offers are listed, and the newest held offer to decline."""

    decided = Flag()
    up_to = Parameter(int, default=0)


@blueprint.get(_UNIT_PATH)
@signed_in
@describe_route(_l("Partnerships"), expect.UNIT_READERS)
def index(unit: str) -> str:
    """List a unit's agreements, with the totals of the signed ones."""
    frame = unit_frame(unit)
    with reading() as read:
        session = read.session
        today = day_of(read.now)
        query = select(Partnership).filter_by(unit=unit).options(selectinload(Partnership.all_commitments))
        rows, page = _paginate(read, Partnership, query)
        return render_template(
            "partnerships/index.html",
            frame=frame,
            rows=rows,
            page=page,
            today=today,
            totals=queries.totals_of(session, queries.in_signed_agreement(unit)),
            late_count=queries.late_count(session, unit, today),
            undecided_offer_count=sum(
                offers.count(session, unit, state) for state in (OfferState.WAITING, OfferState.HELD)
            ),
            may_write=current_access(PlanningOfficeAccess).may_write(unit),
        )


@blueprint.get(f"{_UNIT_PATH}/commitments")
@signed_in
@describe_route(_l("Partners' commitments"), expect.UNIT_READERS)
def commitments(unit: str) -> str:
    """List the commitments behind a total: all, the late ones, or those of a fiscal year or a project."""
    frame = unit_frame(unit)
    filters = CommitmentFilter()
    year = filters.year
    if year and not 1 < to_common_year(year) <= dt.MAXYEAR:
        abort(404)
    with reading() as read:
        condition = queries.in_signed_agreement(unit, filters.about[:1] or None)
        today = day_of(read.now)
        if year:
            condition &= queries.in_year(unit, year)
        if filters.late:
            condition &= queries.is_late(today)
        rows, page = _paginate(read, Commitment, queries.commitments_query(condition))
        context = {"rows": rows, "page": page, "totals": queries.totals_of(read.session, condition)}
        return render_template(
            "partnerships/commitments.html", frame=frame, today=today, year=year, filters=filters, **context
        )


@blueprint.route(f"{_UNIT_PATH}/new", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Record a signed agreement"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def new(unit: str) -> ResponseReturnValue:
    """Record a signed agreement or, with `propose`, propose a new one."""
    _require_planner(unit)
    source = AgreementSource()
    offer_id = source.offer
    is_signed = not source.propose
    with reading() as read:
        offer = (
            offers.readable_offer(read.session, unit, offer_id, current_access(PlanningOfficeAccess))
            if offer_id
            else None
        )
        form = NewAgreementForm(read, unit, offer, source.about, is_signed=is_signed)

    def create(uow: UnitOfWork) -> int:
        signature = form.signature() if is_signed else None
        return commands.create(uow, unit, form.terms(), signature, offer_id=offer_id).id

    if saved := form.submit(create):
        return _redirect_after_save(saved.result)
    return form.render(
        "partnerships/form.html",
        back=(url_for(".index", unit=unit), _("Partnerships")),
        heading=_("Record a signed agreement") if is_signed else _("Propose a new agreement"),
        proposes=not is_signed,
    )


@blueprint.get(_PARTNERSHIP_PATH)
@signed_in
@describe_route(_l("Partnerships"), expect.UNIT_READERS)
def show(partnership_id: int) -> str:
    """Show an agreement with its commitments, deliveries and history."""
    return _agreement_page(partnership_id)


def _agreement_page(partnership_id: int, refused_form: ReasonForm | None = None) -> str:
    with reading() as read:
        session = read.session
        access = current_access(PlanningOfficeAccess)
        partnership = _load_partnership(read, partnership_id)
        events, page = _paginate(
            read, PartnershipEvent, select(PartnershipEvent).filter_by(partnership_id=partnership_id)
        )
        files = select(ProofFile).filter_by(partnership_id=partnership_id, is_agreement=True).order_by(ProofFile.id)
        block = waiting_block(read, AGREEMENT, partnership)
        return render_template(
            "partnerships/show.html",
            partnership=partnership,
            access=access,
            reason_form=ReasonForm,
            refused_form=refused_form,
            today=day_of(read.now),
            events=events,
            page=page,
            names=directory().names_of(session, {event.recorded_by for event in events}),
            files=session.scalars(files).all(),
            approval=queries.approval_of(session, partnership),
            block=block,
            withdrawal_refusal=commands.why_not_withdraw(partnership),
            may_close_early=block.case.open_step(SETTLE) is not None or not block.case.is_running,
            switch_to=_delivering_position(read, partnership) if block.case.open_step(SETTLE) else None,
        )


def _delivering_position(read: Reading, partnership: Partnership) -> Capacity | None:
    """Return another position of the user that has an open commitment's task, if there is one."""
    access = current_access(PlanningOfficeAccess)
    owed = (row for row in partnership.commitments if row.is_open and not queries.may_deliver(row, access))
    tasks = next((COMMITMENT.open_tasks(read, commitment) for commitment in owed), [])
    return position_for(read, present_user(), next(iter(tasks), None))


@blueprint.route(f"{_PARTNERSHIP_PATH}/edit", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Edit the agreement"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def edit(partnership_id: int) -> ResponseReturnValue:
    """Correct a signed agreement, or propose changed terms again."""
    with reading() as read:
        partnership = _load_partnership(read, partnership_id, write=True)
        if refused := redirect_if_refused(
            commands.why_not_edit(partnership), url_for(".show", partnership_id=partnership_id)
        ):
            return refused
        form = EditAgreementForm(read, partnership)

    def change(uow: UnitOfWork) -> None:
        if form.is_signed:
            commands.correct(uow, partnership_id, form.terms(), form.signature(), form.reason)
        else:
            commands.resubmit(uow, partnership_id, form.terms())

    if form.submit(change):
        return _redirect_after_save(partnership_id)
    return _form_page(form, partnership, heading=_("Edit the agreement"), proposes=not form.is_signed)


@blueprint.route(f"{_PARTNERSHIP_PATH}/signature", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Record the signatures"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def sign(partnership_id: int) -> ResponseReturnValue:
    """Record the signature of an approved agreement."""
    with reading() as read:
        partnership = _load_partnership(read, partnership_id)
        if not commands.may_sign(read, partnership, present_user().actor.id, current_access(PlanningOfficeAccess)):
            current_access(PlanningOfficeAccess).require_write(partnership.unit)
        approval = queries.approval_of(read.session, partnership)
    form = SignatureForm()
    if form.submit(lambda uow: commands.sign(uow, partnership_id, form.signature())):
        return _redirect_after_save(partnership_id)
    return _form_page(form, partnership, heading=_("Record the signatures"), approval=approval)


@blueprint.route(f"{_PARTNERSHIP_PATH}/commitments/<int:commitment_id>", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Record a delivery"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def deliver(partnership_id: int, commitment_id: int) -> ResponseReturnValue:
    """Record a delivery with its proof."""
    with reading() as read:
        partnership = _load_partnership(read, partnership_id)
        commitment = deliveries.owned_commitment(partnership, commitment_id, current_access(PlanningOfficeAccess))
        form = DeliveryForm(read, commitment)

    def record(uow: UnitOfWork) -> None:
        deliveries.deliver(uow, partnership_id, commitment_id, form.receipt(), form.part(), seen=form.seen or "")

    if form.submit(record):
        return _redirect_after_save(partnership_id)
    return _form_page(form, partnership, heading=_("Record a delivery"), commitment=commitment)


@blueprint.post(f"{_PARTNERSHIP_PATH}/<any(close, reopen):transition>")
@signed_in
@describe_route(_l("Close the partnership"), expect.UNIT_PLANNERS.checked)
def change_state(partnership_id: int, transition: str) -> ResponseReturnValue:
    """Close an agreement with its result, or reopen it with a reason."""
    command = {"close": commands.close, "reopen": commands.reopen}[transition]
    with reading() as read:
        _load_partnership(read, partnership_id, write=True)
    form = ReasonForm(transition)
    if form.submit(lambda uow: command(uow, partnership_id, form.reason)):
        return _redirect_after_save(partnership_id)
    return _agreement_page(partnership_id, form), form.status


@blueprint.get(f"{_PARTNERSHIP_PATH}/files/<int:proof_id>")
@signed_in
@describe_route(_l("Scan or photograph"), expect.UNIT_READERS)
def download(partnership_id: int, proof_id: int) -> ResponseReturnValue:
    """Send the signed agreement or a proof."""
    with reading() as read:
        _load_partnership(read, partnership_id)
        file = read.session.scalar(select(ProofFile).filter_by(id=proof_id, partnership_id=partnership_id))
        if file is None:
            abort(404)
    opened = open_stored(file)
    return send_bytes(file, *opened, name=file.name, inline=False) if opened else damaged_file_response(file.sha256)


@blueprint.route(f"{_UNIT_PATH}/offers", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Offers of support"), expect.UNIT_PLANNERS)
def offer_list(unit: str) -> ResponseReturnValue:
    """List the offers from the public site, and decline the held ones together."""
    _require_planner(unit)
    inputs = OfferInputs()
    if request.method == "POST":
        count = transact(lambda uow: offers.decline_held(uow, unit, inputs.up_to))
        confirm_outcome(count, _("Offers declined: %(count)s.", count=f"{count:,}"))
        return redirect(url_for(".offer_list", unit=unit), code=303)
    with reading() as read:
        condition = Offer.decided_at.is_not(None) if inputs.decided else Offer.decided_at.is_(None)
        rows, page = _paginate(read, Offer, select(Offer).filter_by(unit=unit).where(condition))
        return render_template(
            "partnerships/offers.html",
            frame=unit_frame(unit),
            decided=inputs.decided,
            rows=rows,
            page=page,
            blocks=waiting_blocks(read, offers.OFFER, rows),
            held_count=offers.count(read.session, unit, OfferState.HELD),
        )


def _paginate(read: Reading, model: type[Row], query: Select[Row]) -> tuple[list[Row], CursorPage]:
    if before := int_cursor("before"):
        query = query.where(model.id < before)
    fetched = read.session.scalars(query.order_by(None).order_by(model.id.desc()).limit(PAGE_SIZE + 1)).all()
    rows, page = cursor_page("before", fetched, PAGE_SIZE, lambda row: row.id)
    return list(rows), page


def _require_planner(unit: str) -> None:
    current_access(PlanningOfficeAccess).require_write(unit_frame(unit).unit)


def _load_partnership(read: Reading, partnership_id: int, *, write: bool = False) -> Partnership:
    access = current_access(PlanningOfficeAccess)
    partnership = queries.readable_partnership(read.session, partnership_id, access)
    if write:
        access.require_write(partnership.unit)
    return partnership


def _form_page(form: Form, partnership: Partnership, **context: object) -> ResponseReturnValue:
    back = url_for(".show", partnership_id=partnership.id), partnership.title
    return form.render("partnerships/form.html", back=back, **context)


def _redirect_after_save(partnership_id: int) -> ResponseReturnValue:
    flash(_("The record is saved."), "done")
    return redirect(url_for(".show", partnership_id=partnership_id), code=303)
