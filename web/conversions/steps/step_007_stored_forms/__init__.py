"""Turns the waiting requests for approval that earlier releases stored as web forms into commands.

Answered requests keep their form and their empty `kind`. Their pages show the summary that the approver saw.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.conversions.conversion import Conversion
from saanphaen.web.conversions.steps.step_007_stored_forms.waiting_requests import convert_request, waiting_forms

CONVERSION: Final = Conversion("Converting the waiting approval requests", waiting_forms, convert_request, batch_size=1)
