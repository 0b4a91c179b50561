"""The codes that the data catalogue stores.

A measure is one statistic, and a series holds its values for one area. A batch groups the values that were recorded
together.
"""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class AreaLevel(StrEnum):
    """The kind of area that a series describes."""

    NATION = "nation"
    REGION = "region"
    CLUSTER = "cluster"
    PROVINCE = "province"
    DISTRICT = "district"
    TAMBON = "tambon"
    PLACE = "place"  # has no code, such as a local government


class Direction(StrEnum):
    """The direction in which a measure moves when things improve."""

    NONE = "none"
    UP = "up"
    DOWN = "down"


class Aggregation(StrEnum):
    """How the monthly, quarterly or daily values of a measure combine into a yearly value."""

    SUM = "sum"  # a flow, such as revenue
    MEAN = "mean"  # a rate or price
    LAST = "last"  # a stock, such as population


class Status(StrEnum):
    """Whether a number is final, preliminary or an estimate."""

    FINAL = "final"
    PROVISIONAL = "provisional"
    ESTIMATE = "estimate"


class Channel(StrEnum):
    """How a batch reached the catalogue."""

    IMPORT = "import"
    REQUEST = "request"
    SUBSCRIPTION = "subscription"
    API = "api"
    MANUAL = "manual"
    # The measure's owner chose between sources that disagree.
    CHOICE = "choice"
    UNDO = "undo"
    WITHDRAWAL = "withdrawal"


class VersionKind(StrEnum):
    """Why a version of a value exists."""

    REPORTED = "reported"
    ALTERNATIVE = "alternative"  # another source disagrees; never the current version
    CHOSEN = "chosen"  # a copy of the version that the owner chose
    RESTORED = "restored"  # a copy of the version that an undo brought back
    WITHDRAWN = "withdrawn"  # an undo or a withdrawal left the period without a value


REPEAT_DIMENSION: Final = "แถวซ้ำ"
"""The dimension that separates rows with the same labels and different numbers."""
