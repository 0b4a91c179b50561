"""The forms for the terms of an agreement with partners, its signature and a delivery.

A commitment (a `Pledge` while it is being entered) is a partner's promise of money or help. Amounts are in satang.
Input names have the prefix `v:`, as in task forms.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import DUE_DATE_LIMITS, limit_years_from_today
from saanphaen.web.core.record_forms import (
    Checkbox,
    Choice,
    EditForm,
    FieldSet,
    Form,
    Hidden,
    LongText,
    Money,
    PastDay,
    PlannedDay,
    RowId,
    Rows,
    Text,
    Upload,
)
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.core.text.years import format_fiscal_year
from saanphaen.web.participation.partnerships.labels import KINDS
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.partnerships.choices import (
    CommitmentTarget,
    commitment_targets,
    follow_up_offices,
)
from saanphaen.workflows.participation.partnerships.command_support import Proof, lock_partnership
from saanphaen.workflows.participation.partnerships.deliveries import signature_day
from saanphaen.workflows.participation.partnerships.models import Commitment, Offer, Partnership
from saanphaen.workflows.participation.partnerships.states import AgreementKind, State
from saanphaen.workflows.participation.partnerships.terms import AgreementTerms, Pledge

_LARGE_PLEDGE = 5_000_000_00  # A new pledge of ten times this amount needs confirmation.
_PROOF_HINT = _l("Name the document, attach it, or both.")
_PARTNER_SECTORS = {code: name for code, name in SECTORS.items() if code != "citizen"}


class CommitmentRow(FieldSet):
    """The fields of one partner's commitment."""

    id = RowId()
    partner = Text(_l("Partner organisation"), limit=200)
    description = Text(_l("What the partner gives"), limit=4000)
    gives = Choice(_l("Form of support"), {"cash": _l("Cash support"), "kind": _l("Help in kind")})
    amount = Money(
        _l("Amount (baht)"), required=False, one_of=True, hint=_l("For help in kind, an estimate or nothing.")
    )
    due_on = PlannedDay(_l("Delivery due"), within={**DUE_DATE_LIMITS, "latest": limit_years_from_today(30)})
    about = Choice(
        _l("Issue or project"), required=False, empty="", hint=_l("For several projects, add a row for each share.")
    )
    owner = Choice(_l("Followed up by"), required=False, empty="", hint=_l("If empty, the planning office follows up."))
    sector = Choice(
        _l("Sector of a new partner"),
        _PARTNER_SECTORS,
        required=False,
        empty="",
        hint=_l("If empty, the name decides."),
        folded=True,
        stored=False,
    )

    def pledge(self) -> Pledge:
        """Return the row for the command."""
        return Pledge(
            partner=self.partner,
            description=self.description,
            amount=self.amount or 0,
            due_on=self.due_on,
            in_kind=self.gives == "kind",
            about=self.about,
            owner=self.owner,
            sector=self.sector,
            id=self.id,
            texts=self.texts_except("partner", "description"),
        )


class AgreementFields(Form):
    """The terms of an agreement, and the proof of its signature if it is signed."""

    name_prefix = "v:"

    title = Text(_l("Title of the agreement"), limit=1000)
    kind = Choice(_l("Kind of agreement"), KINDS)
    day = PastDay(_l("Date of signature"))
    reference = Text(_l("Document and its number"), limit=300, required=False, one_of=True, hint=_PROOF_HINT)
    proof = Upload(_l("Scan or photograph"), required=False)
    commitments = Rows(_l("Partners' commitments"), CommitmentRow)
    is_public = Checkbox(_l("After the signature, show each partner's name, commitment and amounts on the public site"))
    purpose = LongText(_l("Purpose"), limit=4000, required=False, folded=True)
    ends_on = PlannedDay(_l("End of the agreement"), required=False, folded=True)

    def adapt(
        self,
        read: Reading,
        unit: str,
        extra_targets: Mapping[str, CommitmentTarget],
        *,
        is_signed: bool,
        owners: Sequence[Unit] = (),
    ) -> None:
        """Offer a unit's issues, projects and offices as choices.

        `extra_targets` and `owners` add choices that would otherwise no longer be offered.
        """
        self.change("commitments.amount", usual=_LARGE_PLEDGE)
        offices = [*follow_up_offices(read.session, unit).values(), *owners]
        targets = {**extra_targets, **commitment_targets(read.session, unit)}
        choices = {
            "commitments.about": {uid: _target_label(target) for uid, target in targets.items()},
            "commitments.owner": {office.code: office.name_th for office in offices},
        }
        for key, offered in choices.items():
            if offered:
                self.change(key, choices=offered)
            else:
                self.omit(key)
        if not is_signed:
            self.omit("day", "reference", "proof")

    def terms(self) -> AgreementTerms:
        """Return the terms for the command."""
        pledges = [row.pledge() for row in self.commitments]
        texts = self.texts_except("title", "purpose", "reference")
        return AgreementTerms(self.title, self.kind, pledges, self.purpose, self.ends_on, self.is_public, texts)

    def signature(self) -> Proof:
        """Return the proof of the signature."""
        return Proof(self.day, self.reference, self.proof)


class NewAgreementForm(AgreementFields):
    """Records or proposes an agreement, filled in from an offer or for the project `about`."""

    offer = Hidden(int)
    propose = Hidden(str)

    def __init__(self, read: Reading, unit: str, offer: Offer | None, about: str | None, *, is_signed: bool) -> None:
        row: dict[str, object] = {"gives": "cash", "about": about}
        initial: dict[str, object] = {
            "kind": AgreementKind.MOU,
            "commitments": [row],
            "propose": "" if is_signed else "1",
        }
        extra_targets = {}
        if offer:
            extra_targets = {offer.about: CommitmentTarget(offer.about_name)}
            row |= {"partner": offer.organisation, "description": " ".join(offer.text.split()), "about": offer.about}
            row |= {"amount": offer.amount} if offer.amount else {"gives": "kind"}
            kind = AgreementKind.CO_INVESTMENT if offer.amount else AgreementKind.IN_KIND
            initial |= {"title": offer.about_name, "kind": kind, "offer": offer.id}
        super().__init__(initial)
        self.adapt(read, unit, extra_targets, is_signed=is_signed)


class EditAgreementForm(AgreementFields, EditForm[Partnership]):
    """Changes an agreement's terms. A change to a signed one needs a reason."""

    reason = LongText(_l("Reason for the change"), limit=MAX_REASON_LENGTH, stored=False)

    def __init__(self, read: Reading, partnership: Partnership) -> None:
        super().__init__(partnership)
        self.is_signed = partnership.state == State.ACTIVE
        extra_targets = {row.about: CommitmentTarget(row.about_name) for row in partnership.commitments if row.about}
        owners = [row.owner for row in partnership.commitments if row.owner]
        self.adapt(read, partnership.unit, extra_targets, is_signed=self.is_signed, owners=owners)
        if not self.is_signed:
            self.omit("reason")

    @override
    def values_of(self, partnership: Partnership, /) -> Mapping[str, object]:
        return {
            "day": partnership.signed_on,
            "commitments": [_commitment_values(row) for row in partnership.commitments],
        }

    @override
    def state_of(self, partnership: Partnership, /) -> object:
        return partnership.state

    @override
    def lock(self, uow: UnitOfWork) -> Partnership:
        return lock_partnership(uow, self.record.id)


class SignatureForm(Form):
    """Records the signature of an approved agreement."""

    name_prefix = "v:"

    day = PastDay(_l("Date of signature"))
    reference = Text(_l("Document and its number"), limit=300, required=False, one_of=True, hint=_PROOF_HINT)
    proof = Upload(_l("Scan or photograph"), required=False)

    def signature(self) -> Proof:
        """Return the proof of the signature."""
        return Proof(self.day, self.reference, self.proof)


class DeliveryForm(Form):
    """Records a delivery. For help in kind, it asks whether everything has arrived."""

    name_prefix = "v:"

    extent = Choice(_l("What was delivered"), {"all": _l("All that remains"), "part": _l("Only a part")}, radio=True)
    amount = Money(_l("Amount received (baht)"), required=True)
    day = PastDay(_l("Date of delivery"))
    reference = Text(_l("Document and its number"), limit=300, required=False, one_of=True, hint=_PROOF_HINT)
    proof = Upload(_l("Scan or photograph"), required=False)
    seen = Hidden(str)  # the commitment's hash, so that a colleague's delivery is not recorded again

    def __init__(self, read: Reading, commitment: Commitment) -> None:
        owed = None if commitment.in_kind else commitment.amount - commitment.delivered
        super().__init__({"day": day_of(read.now), "amount": owed, "seen": commitment.content_hash})
        self.change("day", after=[signature_day(commitment.partnership)])
        # Ask no confirmation, because the command refuses more than was promised.
        self.change("amount", asks=False)
        if not commitment.in_kind:
            self.omit("extent")
        elif commitment.amount:
            self.change("amount", label=_("Value of the part (baht)"), required=False)
        else:
            self.omit("amount")

    def receipt(self) -> Proof:
        """Return the proof of the delivery."""
        return Proof(self.day, self.reference, self.proof)

    def part(self) -> int | None:
        """Return the satang that arrived, or None for all that remains."""
        return None if self.extent == "all" else self.amount or 0


def _commitment_values(commitment: Commitment) -> dict[str, object]:
    columns = {name: getattr(commitment, name) for name in Commitment.__mapper__.columns.keys()}  # noqa: SIM118
    return columns | {
        "partner": commitment.partner.name_th,
        "gives": "kind" if commitment.in_kind else "cash",
        "amount": commitment.amount or None,
        "owner": commitment.owner_code or "",
    }


def _target_label(target: CommitmentTarget) -> str:
    if target.is_issue:
        return f"{_('Development issue')}: {target.name}"
    return f"{target.name} ({format_fiscal_year(target.fiscal_year)})" if target.fiscal_year else target.name


class ReasonForm(Form):
    """Explains a change. `subject` is the agreement's transition."""

    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2)

    def __init__(self, subject: str) -> None:
        super().__init__(instance=subject)
        if subject == "close":
            self.change("reason", label=_("Result of the partnership"))
