"""The results of checks and of comparing a photograph with its project."""

from __future__ import annotations

from enum import StrEnum


class UsageVerdict(StrEnum):
    """Whether the outputs of a finished project are in use."""

    IN_USE = "in_use"
    PARTLY_USED = "partly_used"
    NOT_USED = "not_used"
    NOTHING_LASTING = "nothing_lasting"  # such as a fair, which needs no further check


class Location(StrEnum):
    """Where a photograph was taken according to its metadata, relative to the project.

    If the project has no coordinates, the place is compared with the unit's provinces.
    """

    UNKNOWN = "unknown"
    AT_SITE = "at_site"
    AWAY = "away"
    IN_AREA = "in_area"
    OUTSIDE_AREA = "outside_area"
