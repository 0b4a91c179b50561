"""Reads tables of indicators."""

from workflows.lists.indicators.reader import IndicatorList, read_indicators
from workflows.lists.indicators.series import IndicatorLine

__all__ = ["IndicatorLine", "IndicatorList", "read_indicators"]
