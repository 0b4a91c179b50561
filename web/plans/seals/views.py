"""The page on which administrators manage the certificates of office seals.

An office seal is an installation's digital signature on a PDF. Administrators download this installation's certificate,
and register and withdraw those of other offices.
"""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.plans.seals import labels
from saanphaen.web.plans.seals.forms import RegisterForm, WithdrawForm
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.seals.commands import RegisterCertificate, WithdrawCertificate
from saanphaen.workflows.plans.seals.models import SealCertificate
from saanphaen.workflows.plans.seals.register import certificates, format_fingerprint, own_certificate

blueprint = Blueprint("seals", __name__, url_prefix="/seals")
set_access_heading(blueprint, "administration")
blueprint.add_app_template_filter(format_fingerprint, "grouped_fingerprint")

_REGISTER = _l("Register a certificate")
_WITHDRAW = _l("Withdraw a certificate")
# Register how these commands are shown to the administrator who must approve them.
register_change_command(
    RegisterCertificate,
    action=_REGISTER,
    title=lambda _read, command: f"{_REGISTER}: {labels.unit_label(command.unit)}",
)
register_change_command(
    WithdrawCertificate,
    action=_WITHDRAW,
    title=lambda _read, command: f"{_WITHDRAW}: {labels.unit_label(command.unit)}",
)
register_value_kind("seal_field", lambda _read, field: labels.FIELDS[field])
register_value_kind("seal_unit", lambda _read, unit: labels.unit_label(unit))


class SealQuery(Query):
    """The format in which our own certificate is downloaded."""

    suffix = Code(name="format")


@blueprint.get("")
@requires_admin_or_auditor
@describe_route(_l("Office seals"), expect.ADMINS_AND_AUDITORS)
def index() -> ResponseReturnValue:
    """List the certificates. With `format=pem`, send our own."""
    if SealQuery().suffix == "pem" and (certificate := _current_certificate()):
        name = f"office-seal-{certificate.fingerprint[:8]}.pem"
        return download(certificate.pem.encode(), name, "application/x-pem-file", ascii_name=name)
    return _render_page()


@blueprint.post("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Register a certificate"), expect.ADMINS.checked)
def add() -> ResponseReturnValue:
    """Ask a second administrator to approve another office's certificate."""
    form = RegisterForm()
    with reading() as read:
        form.receive(read)
    if not form.submit_change(form.command):
        return _render_page(register_form=form), form.status
    flash(_("The certificate is registered."), "done")
    return redirect(url_for(".index"), code=303)


@blueprint.post("/withdraw")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Withdraw a certificate"), expect.ADMINS.checked)
def withdraw() -> ResponseReturnValue:
    """Ask a second administrator to approve a withdrawal."""
    with reading() as read:
        form = WithdrawForm(certificates(read.session))
    if not form.submit_change(form.command):
        return _render_page(withdraw_form=form), form.status
    flash(_("The certificate is withdrawn."), "done")
    return redirect(url_for(".index"), code=303)


def _current_certificate() -> SealCertificate | None:
    if office_seal(composition().engine, composition().settings).sealer() is None:
        return None
    with reading() as read:
        return own_certificate(read.session, read.now)


def _render_page(*, register_form: RegisterForm | None = None, withdraw_form: WithdrawForm | None = None) -> str:
    current = _current_certificate()
    with reading() as read:
        rows = certificates(read.session)
        return render_template(
            "seals/index.html",
            own=current,
            others=[
                (row, row.state(read.now)) for row in rows if current is None or row.fingerprint != current.fingerprint
            ],
            seal_labels=labels,
            register_form=register_form or RegisterForm(),
            withdraw_form=withdraw_form or WithdrawForm(rows),
        )
