"""What the administration area contributes to the engine."""

from __future__ import annotations

from typing import Final

from workflows.declarations import Area
from workflows.exchange.progress import SubmitProgress
from workflows.exchange.values import SubmitValues
from workflows.service_accounts.commands import AddServiceAccount

AREA: Final = Area(commands=(AddServiceAccount, SubmitProgress, SubmitValues))
