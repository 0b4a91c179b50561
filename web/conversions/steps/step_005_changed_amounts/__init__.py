"""Tells planners and offices which amounts the upgrade from version 1.0.0 has changed."""

from __future__ import annotations

from typing import Final

from saanphaen.web.conversions.conversion import Conversion
from saanphaen.web.conversions.steps.step_005_changed_amounts.changed_amounts import compare_year, years_to_compare

CONVERSION: Final = Conversion("Comparing the amounts of fiscal years", years_to_compare, compare_year, batch_size=1)
