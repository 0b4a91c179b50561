"""The reasons for which the data catalogue refuses a change."""

from __future__ import annotations

from workflows.core.errors import DomainError


class MeasureNotFound(DomainError):
    """The measure, series or value does not exist in a catalogue that this person may read."""

    code = "data_not_found"


class MeasureExists(DomainError):
    """Another measure has or had this name and unit."""

    code = "data_measure_exists"


class InvalidField(DomainError):
    """A field is empty, too long or out of range. The fact `field` names it."""

    code = "data_field_invalid"


class InvalidNumber(DomainError):
    """A number must be finite, with at most 20 digits before and 30 after the decimal point."""

    code = "data_number_invalid"


class InvalidPeriod(DomainError):
    """The period is not a year, quarter, month or day."""

    code = "data_period_invalid"


class PeriodMismatch(DomainError):
    """The period does not fit the series. The fact `nearest` is the closest one that does."""

    code = "data_period_mismatch"


class UnknownArea(DomainError):
    """The code is not that of the nation, a region, cluster, province, district or tambon."""

    code = "data_area_unknown"


class UnconfirmedJump(DomainError):
    """A number differs more than tenfold from the previous one. Check its unit, then confirm it."""

    code = "data_jump_unconfirmed"


class DataChanged(DomainError):
    """Someone else changed this measure or value in the meantime."""

    code = "data_changed"


class InvalidLink(DomainError):
    """A link to a source must begin with http:// or https://."""

    code = "data_link_invalid"
