"""Declares the commands and scheduled jobs that the administration area adds to the engine."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.administration.exchange.data_values import SubmitValues
from saanphaen.workflows.administration.exchange.progress_reports import SubmitProgress
from saanphaen.workflows.administration.service_accounts.commands import AddServiceAccount
from saanphaen.workflows.administration.service_accounts.expiry_warnings import ServiceAccountWarnings
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.declarations import AreaDeclarations

AREA: Final = AreaDeclarations(
    commands=(AddServiceAccount, SubmitProgress, SubmitValues),
    scheduled_jobs=lambda _authority: (Ordered(160, ServiceAccountWarnings()),),
)
