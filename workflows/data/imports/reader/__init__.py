"""Reads tables of indicators."""

from workflows.data.imports.reader.reader import IndicatorList, read_indicators
from workflows.data.imports.reader.series import IndicatorLine

__all__ = ["IndicatorLine", "IndicatorList", "read_indicators"]
