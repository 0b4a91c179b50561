"""Declares the commands that the administration area adds to the engine."""

from __future__ import annotations

from typing import Final

from workflows.administration.exchange.data_values import SubmitValues
from workflows.administration.exchange.progress_reports import SubmitProgress
from workflows.administration.service_accounts.commands import AddServiceAccount
from workflows.organization.declarations import AreaDeclarations

AREA: Final = AreaDeclarations(commands=(AddServiceAccount, SubmitProgress, SubmitValues))
