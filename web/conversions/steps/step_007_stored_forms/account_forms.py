"""Reads the stored forms about accounts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.web.conversions.steps.step_007_stored_forms.stored_form import Converter
from saanphaen.web.organization.accounts.commands import (
    IssueSignInSlip,
    ResetSecondFactor,
    SetAccountClosed,
    UnlinkIdentity,
)
from saanphaen.workflows.core.database.ids import is_valid_id

CONVERTERS: Final[Mapping[str, Converter]] = {
    "users.set_closed": lambda _uow, form: SetAccountClosed(
        form.arguments["account_id"], form.first("closed") == "1", form.first("reason").strip()
    ),
    "users.take_identity_off": lambda _uow, form: UnlinkIdentity(
        form.arguments["account_id"], form.number("identity") if is_valid_id(form.number("identity")) else 0
    ),
    "users.reset_second_factor": lambda _uow, form: ResetSecondFactor(form.arguments["account_id"]),
    "users.send_link": lambda _uow, form: IssueSignInSlip(form.arguments["account_id"]),
}
