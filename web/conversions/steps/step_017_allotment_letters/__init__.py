"""Turns the running totals of allotments, which versions up to 1.1.0 stored, into letters."""

from __future__ import annotations

from typing import Final

from saanphaen.web.conversions.conversion import Conversion
from saanphaen.web.conversions.steps.step_017_allotment_letters.years import convert_year, years_with_allotments

CONVERSION: Final = Conversion("Converting allotments to letters", years_with_allotments, convert_year, batch_size=1)
