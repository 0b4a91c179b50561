"""The forms for an agreement's terms, its signature and a delivery."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TypeVar

from flask import request
from flask_babel import gettext as _

from engine import UnitOfWork
from web.core.composition import Reading, transact
from web.core.forms import page_forms as fields
from web.core.forms.confirm_questions import amount_question
from web.core.text.labels import SECTORS
from web.organization.approvals.forms import CommandForm, FileField, bind
from web.participation.partnerships.labels import KINDS
from web.processes.tasks.completion.error_display import mark_refusal
from workflows.core.calendar import day_of
from workflows.core.errors import DomainError
from workflows.core.form_values import day, rows, text
from workflows.core.money import MAX_SATANG, format_baht, is_implausible
from workflows.imports.readers.values.amounts import typed_money
from workflows.participation.partnerships.choices import Target, owners_of, targets_of
from workflows.participation.partnerships.command_support import Proof
from workflows.participation.partnerships.errors import InvalidAmount, InvalidTerms
from workflows.participation.partnerships.models import Commitment, Offer, Partnership
from workflows.participation.partnerships.states import Kind, State
from workflows.participation.partnerships.terms import Pledge, Terms

T = TypeVar("T")
Values = Mapping[str, object]


def new_form(read: Reading, unit: str, offer: Offer | None, *, is_signed: bool) -> CommandForm:
    """Return the form for a new agreement, filled in from an offer or for the project in the URL."""
    row, known = {"gives": "cash", "about": request.args.get("about")}, {}
    values: dict[str, object] = {"kind": Kind.MOU.value, "commitments": [row]}
    if offer:
        known = {offer.about: Target(offer.about_name)}
        row |= {"partner": offer.organisation, "description": " ".join(offer.text.split()), "about": offer.about}
        row |= {"amount": format_baht(offer.amount)} if offer.amount else {"gives": "kind"}
        values |= {"title": offer.about_name, "kind": (Kind.CO_INVESTMENT if offer.amount else Kind.IN_KIND).value}
    return _form(read, _terms(read, unit, known, is_signed=is_signed), values)


def edit_form(read: Reading, partnership: Partnership) -> CommandForm:
    """Return the form with an agreement's terms. A change to a signed one needs a reason."""
    names = ("title", "kind", "purpose", "ends_on", "is_public", "reference")
    values = {name: getattr(partnership, name) for name in names}
    values |= {"day": partnership.signed_on, "commitments": [_row(one) for one in partnership.commitments]}
    known = {one.about: Target(one.about_name) for one in partnership.commitments if one.about}
    is_signed = partnership.state == State.ACTIVE
    reason = [fields.reason_field(_("Reason for the change"))] if is_signed else []
    return _form(read, [*_terms(read, partnership.unit, known, is_signed=is_signed), *reason], values)


def signature_form(read: Reading) -> CommandForm:
    """Return the form for the signature of an approved agreement."""
    return _form(read, _proof(_("Date of signature")), {})


def delivery_form(read: Reading, commitment: Commitment) -> CommandForm:
    """Return the form for a delivery. For help in kind, it asks whether everything has arrived."""
    asked = [fields.text_field("amount", _("Amount received (baht)"), longest=30)]
    values: dict[str, object] = {
        "day": day_of(read.now),
        "amount": format_baht(commitment.amount - commitment.delivered),
    }
    if commitment.in_kind:
        extents = {"all": _("All that remains"), "part": _("Only a part")}
        asked, values["amount"] = [_choice("extent", _("What was delivered"), extents) | {"type": "radio"}], ""
        if commitment.amount:
            asked.append(fields.text_field("amount", _("Value of the part (baht)"), longest=30, required=False))
    return _form(read, [*asked, *_proof(_("Date of delivery"))], values)


def submit(form: CommandForm, act: Callable[[UnitOfWork], T]) -> list[T]:
    """Run the command of a valid form, and return its result in a list. A refusal appears at its field."""
    if request.method != "POST" or not form.receive():
        return []
    form.ask(_large_pledges(form))
    try:
        return [transact(act)]
    except DomainError as error:
        if isinstance(row := error.facts.get("row"), int):
            controls = [one for one in form.bound.walk() if one.row][row].children
            control = next((one for one in controls if one.field.key == error.facts.get("field")), controls[0])
            fields.mark(form.bound, control, " ".join(mark_refusal(error, None)))
        else:
            form.show(error)
        return []


def terms_in(form: CommandForm) -> Terms:
    """Return the submitted terms."""
    values = form.bound.values
    pledges = [_pledge(row, index) for index, row in enumerate(rows(values.get("commitments")))]
    title, kind, purpose = (text(values, name) for name in ("title", "kind", "purpose"))
    return Terms(title, kind, pledges, purpose, day(values, "ends_on"), bool(values.get("is_public")))


def proof_in(form: CommandForm) -> Proof:
    """Return the submitted day, reference and file."""
    if (dated := day(form.bound.values, "day")) is None:
        raise InvalidTerms(field="day")
    return Proof(dated, text(form.bound.values, "reference"), form.file("proof"))


def part_in(form: CommandForm) -> int | None:
    """Return the satang of a delivery, or None for all that remains."""
    return None if text(form.bound.values, "extent") == "all" else _amount(form.bound.values)


def _large_pledges(form: CommandForm) -> list[str]:
    pledges = rows(form.bound.values.get("commitments"))
    amounts = [(text(row, "partner"), typed_money(text(row, "amount")) or 0) for row in pledges]
    if any(satang > MAX_SATANG for _partner, satang in amounts):
        return []  # The command refuses this amount and marks its field.
    return [amount_question(partner, satang) for partner, satang in amounts if is_implausible(satang)]


def _amount(values: Values, row: int | None = None) -> int:
    if (amount := typed_money(text(values, "amount") or "0")) is None:
        raise InvalidAmount(field="amount", row=row)
    return amount


def _pledge(row: Values, index: int) -> Pledge:
    if (due_on := day(row, "due_on")) is None:
        raise InvalidTerms(field="due_on", row=index)
    return Pledge(
        text(row, "partner"), text(row, "description"), _amount(row, index), due_on, text(row, "gives") == "kind",
        text(row, "about"), text(row, "owner"), text(row, "sector"), int(text(row, "id") or 0) or None,
    )  # fmt: skip


def _row(one: Commitment) -> Values:
    return {
        "id": str(one.id), "partner": one.partner.name_th, "description": one.description, "due_on": one.due_on,
        "gives": "kind" if one.in_kind else "cash", "amount": format_baht(one.amount or None), "about": one.about,
        "owner": one.owner_code,
    }  # fmt: skip


def _form(read: Reading, asked: Sequence[Values], values: Values) -> CommandForm:
    label = _("Scan or photograph")
    files = [FileField("proof", label, required=False, after="reference") for one in asked if one.get("key") == "day"]
    return CommandForm(bind(fields.page_form(read, fields.schema("partnership", *asked)), values), files)


def _choice(key: str, label: str, options: Mapping[T, object], *, hint: str = "") -> dict[str, object]:
    """Return a choice. An optional one has a hint that says what leaving it empty means."""
    values = fields.choices([(str(value), str(words)) for value, words in options.items()])
    return fields.choice_field(key, label, hint=hint, required=not hint, values=values)


def _proof(label: str) -> list[Values]:
    hint = _("Name the document, attach it, or both.")
    reference = fields.text_field("reference", _("Document and its number"), hint=hint, required=False)
    return [fields.date_field("day", label, within=fields.ON_A_PAPER), fields.with_own(reference, oneOf=True)]


def _terms(read: Reading, unit: str, known: Mapping[str, Target], *, is_signed: bool) -> list[Values]:
    pledges = {"type": "dynamiclist", "path": "commitments", "label": _("Partners' commitments")}
    own = {"saanphaen": {"source": "=commitments", "keep": ["id"]}, "validate": {"required": True}}
    publish = _("After the signature, show each partner's name, commitment and amounts on the public site")
    return [
        fields.text_field("title", _("Title of the agreement"), longest=1000),
        _choice("kind", _("Kind of agreement"), KINDS),
        *(_proof(_("Date of signature")) if is_signed else []),
        {**pledges, **own, "components": _pledge_fields(read, unit, known)},
        {"type": "checkbox", "key": "is_public", "label": publish},
        fields.folded(fields.text_field("purpose", _("Purpose"), longest=4000, required=False) | {"type": "textarea"}),
        fields.folded(fields.date_field("ends_on", _("End of the agreement"), required=False)),
    ]


def _pledge_fields(read: Reading, unit: str, known: Mapping[str, Target]) -> list[Values]:
    targets = {uid: _target_label(one) for uid, one in {**known, **targets_of(read.session, unit)}.items()}
    owners = {code: one.name_th for code, one in owners_of(read.session, unit).items()}
    sectors = {code: name for code, name in SECTORS.items() if code != "citizen"}
    estimate, within = (
        _("For help in kind, an estimate or nothing."),
        {**fields.A_DUE_DATE, "latest": fields.years_away(30)},
    )
    amount = fields.text_field("amount", _("Amount (baht)"), hint=estimate, longest=30, required=False)
    about = _choice("about", _("Issue or project"), targets, hint=_("For several projects, add a row for each share."))
    owner = _choice("owner", _("Followed up by"), owners, hint=_("If empty, the planning office follows up."))
    sector = _choice("sector", _("Sector of a new partner"), sectors, hint=_("If empty, the name decides."))
    return [
        fields.text_field("partner", _("Partner organisation"), longest=200),
        fields.text_field("description", _("What the partner gives"), longest=4000),
        _choice("gives", _("Form of support"), {"cash": _("Cash support"), "kind": _("Help in kind")}),
        fields.with_own(amount, oneOf=True),
        fields.date_field("due_on", _("Delivery due"), within=within),
        *([about] if targets else []),
        *([owner] if owners else []),
        fields.folded(sector),
    ]


def _target_label(target: Target) -> str:
    if target.is_issue:
        return f"{_('Development issue')}: {target.name}"
    return f"{target.name} ({target.fiscal_year})" if target.fiscal_year else target.name
