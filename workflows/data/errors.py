"""The reasons for which the data catalogue refuses a change."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class MeasureNotFound(DomainError):
    """The measure, series or value does not exist in a catalogue that this person may read."""

    code = "data_not_found"
    status = HTTPStatus.NOT_FOUND


class MeasureExists(DomainError):
    """Another measure has or had this name and unit."""

    code = "data_measure_exists"
    user_message = N_("Another measure has or had this name and unit. Use that one, or choose another name.")


class InvalidField(DomainError):
    """A field is empty, too long or out of range. The fact `field` names it."""

    code = "data_field_invalid"
    user_message = N_("An entry is missing, too long or out of range. Correct it and try again.")


class InvalidNumber(DomainError):
    """A number must be finite, with at most 20 digits before and 30 after the decimal point."""

    code = "data_number_invalid"
    user_message = N_("Enter a number with at most 20 digits before and 30 after the decimal point.")


class InvalidPeriod(DomainError):
    """The period is not a year, quarter, month or day."""

    code = "data_period_invalid"
    user_message = N_("Enter a period with its year, such as 2024, Q1/2024 or 12/2024.")


class PeriodMismatch(DomainError):
    """The period does not fit the series. The fact `nearest` is the closest one that does."""

    code = "data_period_mismatch"
    user_message = N_("This period does not fit the measure. Enter the nearest one, %(nearest)s.")


class UnknownArea(DomainError):
    """The code is not that of the nation, a region, cluster, province, district or tambon."""

    code = "data_area_unknown"
    user_message = N_("This area code does not exist. Check the province, district or tambon.")


class UnconfirmedJump(DomainError):
    """A number differs more than tenfold from the previous one. Check its unit, then confirm it."""

    code = "data_jump_unconfirmed"
    user_message = N_("A number differs more than tenfold from the last one. Check its unit and confirm it.")


class DataChanged(DomainError):
    """Someone else changed this measure or value in the meantime."""

    code = "data_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone else changed this data in the meantime. Review it and save again.")


class InvalidLink(DomainError):
    """A link to a source must begin with http:// or https://."""

    code = "data_link_invalid"
    user_message = N_("Enter a link that begins with https:// or http://.")


class BaselineUnitDiffers(DomainError):
    """Taking a value as a baseline would change the unit of an indicator's targets or actual values."""

    code = "baseline_unit_differs"
    user_message = N_(
        "The indicator's figures are in %(old)s, but this value is in %(new)s. To use it, first change the "
        "indicator's unit to %(new)s, and convert its figures if necessary."
    )
