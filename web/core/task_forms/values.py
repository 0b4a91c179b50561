"""Converts raw form inputs to typed values or error messages, and values back to inputs."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from zoneinfo import ZoneInfo

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.numbers import mismatched_unit, parse_quantity, quantity_unit
from saanphaen.web.core.task_forms.schema import Field, FieldType, Option
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.core.text.value_messages import (
    INVALID_AMOUNT,
    INVALID_YEAR,
    invalid_date_message,
    invalid_number_message,
)
from saanphaen.web.core.text.years import format_year, reader_year
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.numbers import format_number, format_plain, format_trimmed
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address
from saanphaen.workflows.core.typed_values.numbers import (
    is_money_unit,
    parse_baht,
    parse_number,
)
from saanphaen.workflows.core.typed_values.years import parse_year

# The submitted texts by HTML input name.
RawInputs = Mapping[str, Sequence[str]]

MAX_TEXTFIELD = 2_000
MAX_TEXTAREA = 50_000
MAX_DIGITS = 34
_DIGITS = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789")
_SATANG_PLACES = 2
_TIME = re.compile(r"([01]?\d|2[0-3])[:.]?([0-5]\d)")
_PHONE = re.compile(r"\+?[0-9 ()-]{6,20}")
_MENTIONS_YEAR = re.compile(r"ปี|พ\.ศ\.|\b[Yy]ear\b")
_ENDS_AS_YEAR = re.compile(r"^ปี.*พ\.ศ\.\)?\s*$")


@dataclass(frozen=True, slots=True)
class FieldInput:
    """A field together with the submitted inputs and its options."""

    field: Field
    raw: RawInputs
    options: Sequence[Option]


class Wrong(Exception):
    """What was typed cannot be used; the message is for the person who typed it."""


def read_value(field: Field, raw: RawInputs, options: Sequence[Option]) -> object:
    """Return the typed value of a field, None when it was left empty.

    Raises:
        Wrong: The input is invalid.
    """
    return _READERS[field.type](FieldInput(field, raw, options))


def value_to_inputs(field: Field, value: object) -> dict[str, list[str]]:
    """Return the inputs that display a stored value in a field."""
    if value is None:
        return {}
    if field.type is FieldType.DATETIME:
        return _datetime_inputs(field, value)
    if field.type is FieldType.CHECKLIST:
        items = value if isinstance(value, (list, tuple)) else [value]
        return {field.name: [Option("", item).code for item in items]}
    if field.type is FieldType.CHECKBOX:
        text = "1" if value is True else ""
    elif isinstance(value, Decimal):
        text = format(value, "f")
    else:
        text = "" if isinstance(value, (dict, list)) else Option("", value).code
    if _follows_reader_era(field):
        text = format_year(text)
    return {field.name: [text]} if text else {}


def _follows_reader_era(field: Field) -> bool:
    """Return whether a field holds a year and its author has not labelled it as พ.ศ. (Buddhist Era)."""
    if field.type is not FieldType.NUMBER or not _asks_for_year(field):
        return False
    return "พ.ศ." not in f"{field.untranslated.label} {field.untranslated.prefix} {field.unit}"


def plain_digits(text: str) -> str:
    """Convert Thai digits to ASCII. Users mix both kinds, even within one number."""
    return text.translate(_DIGITS)


def _first_input(raw: RawInputs, name: str) -> str:
    values = raw.get(name, ())
    return values[0] if values else ""


def _read_text(field_input: FieldInput) -> object:
    field = field_input.field
    typed = _first_input(field_input.raw, field.name)
    if field.scope and field.type is FieldType.TEXTFIELD:
        typed = " ".join(typed.splitlines())  # A table shows it in a box that wraps, and so accepts line breaks.
    text = typed if field.text_kind == "password" else clean_text(typed)
    if not text:
        return None
    limit = field.max_length or (MAX_TEXTAREA if field.type is FieldType.TEXTAREA else MAX_TEXTFIELD)
    if len(text) > limit:
        raise Wrong(
            _(
                "%(label)s must have at most %(limit)s characters; it has %(length)s.",
                label=field.label,
                limit=f"{limit:,}",
                length=f"{len(text):,}",
            )
        )
    if field.min_length and len(text) < field.min_length:
        raise Wrong(_("%(label)s must have at least %(limit)s characters.", label=field.label, limit=field.min_length))
    if field.text_kind == "email" and not is_email_address(text):
        raise Wrong(_("Enter an email address like name@example.go.th."))
    if field.text_kind == "phone" and not _PHONE.fullmatch(plain_digits(text)):
        raise Wrong(_("Enter a telephone number, like 054 265 014."))
    if field.pattern and not field.pattern.matches(text):
        raise Wrong(field.pattern_message or _("%(label)s is not in the required format.", label=field.label))
    return field.parse(text) if field.parse else text


def _read_number(field_input: FieldInput) -> Decimal | None:
    field = field_input.field
    typed = _first_input(field_input.raw, field_input.field.name).strip()
    if not typed:
        return None
    if _asks_for_year(field):
        return _read_year(field, typed)
    unit = field.unit or quantity_unit(field.untranslated.label)
    number = _read_amount(field, typed, unit) if is_money_unit(unit) else _read_quantity(field, typed, unit)
    places = -int(number.as_tuple().exponent)
    if field.decimal_digits is not None and places > field.decimal_digits:
        raise Wrong(
            _("%(label)s must have at most %(count)s decimal places.", label=field.label, count=field.decimal_digits)
            if field.decimal_digits
            else _("%(label)s must be a whole number.", label=field.label)
        )
    if field.minimum is not None and number < field.minimum:
        raise Wrong(_("%(label)s must be %(limit)s or more.", label=field.label, limit=format_number(field.minimum)))
    if field.maximum is not None and number > field.maximum:
        raise Wrong(_("%(label)s must be %(limit)s or less.", label=field.label, limit=format_number(field.maximum)))
    return number


def _read_amount(field: Field, typed: str, unit: str) -> Decimal:
    """Read money in the field's unit. A field that declares more than two places of baht holds a rate."""
    number = parse_number(typed, unit)
    if number is None:
        raise Wrong(str(INVALID_AMOUNT))
    is_rate = (field.decimal_digits or 0) > _SATANG_PLACES
    has_own_limit = field.maximum is not None and number > 0
    if parse_baht(str(int(number)) if is_rate else typed, unit, signed=True, limited=not has_own_limit) is None:
        raise Wrong(str(INVALID_AMOUNT))
    has_extra_places = -int(number.as_tuple().exponent) > _SATANG_PLACES
    return Decimal(format_trimmed(number, grouped=False)) if has_extra_places else number


def _read_quantity(field: Field, typed: str, unit: str) -> Decimal:
    number = parse_quantity(typed, unit)
    if number is None and (typed_unit := mismatched_unit(typed, unit)):
        placeholders = {"label": field.label, "unit": unit, "other": typed_unit}
        raise Wrong(
            _("%(label)s is measured in %(unit)s, not %(other)s. Write the number of %(unit)s.", **placeholders)
        )
    if number is None or len(format_plain(number)) > MAX_DIGITS:
        raise Wrong(invalid_number_message(_example(field)))
    return number


def _example(field: Field) -> str:
    """Return an example number that satisfies the field's range and decimal places."""
    number = round(Decimal("1250.50"), 2 if field.decimal_digits is None else min(max(field.decimal_digits, 0), 2))
    if field.maximum is not None:
        number = min(number, field.maximum)
    return format_number(number if field.minimum is None else max(number, field.minimum))


def _read_year(field: Field, text: str) -> Decimal:
    """Parse a field that holds only a year. Its error messages show years without a thousands separator."""
    year = to_buddhist_year(_read_common_year(text))
    if field.minimum is not None and year < field.minimum:
        raise Wrong(
            _("%(label)s must be %(limit)s or more.", label=field.label, limit=_year_limit(field, field.minimum))
        )
    if field.maximum is not None and year > field.maximum:
        raise Wrong(
            _("%(label)s must be %(limit)s or less.", label=field.label, limit=_year_limit(field, field.maximum))
        )
    return Decimal(year)


def _year_limit(field: Field, limit: Decimal) -> str:
    year = format_plain(limit)
    return format_year(year) if _follows_reader_era(field) else year


def _read_common_year(text: str) -> int:
    year = parse_year(text)
    if year is None:
        raise Wrong(str(INVALID_YEAR))
    return year


def _asks_for_year(field: Field) -> bool:
    """Return whether a field's limits or label show that it must hold a Buddhist Era year."""
    limits = [limit for limit in (field.minimum, field.maximum) if limit is not None]
    if not all(MIN_BUDDHIST_YEAR <= limit <= MAX_BUDDHIST_YEAR for limit in limits):
        return False
    caption = f"{field.untranslated.label} {field.untranslated.prefix}"
    # "พ.ศ." means Buddhist Era, and "ปี" in the patterns means year.
    if field.unit not in {"", "พ.ศ."}:
        return False
    if len(limits) > 1:
        return True
    # Without any limit, the label has to be more explicit.
    year_pattern = _MENTIONS_YEAR if limits else _ENDS_AS_YEAR
    return year_pattern.search(caption) is not None


def _read_checkbox(field_input: FieldInput) -> bool:
    return bool(_first_input(field_input.raw, field_input.field.name))


def _read_choice(field_input: FieldInput) -> object:
    code = _first_input(field_input.raw, field_input.field.name)
    if not code:
        return None
    for option in field_input.options:
        if option.code == code:
            return option.value
    raise Wrong(_("Choose one of the options for %(label)s.", label=field_input.field.label))


def _read_choices(field_input: FieldInput) -> list[object]:
    chosen = set(field_input.raw.get(field_input.field.name, ()))
    if chosen - {option.code for option in field_input.options}:
        raise Wrong(_("Choose one of the options for %(label)s.", label=field_input.field.label))
    return [option.value for option in field_input.options if option.code in chosen]


def _read_datetime(field_input: FieldInput) -> object:
    field = field_input.field
    if field.subtype == "time":
        time = _read_time(field, field_input.raw)
        return None if time is None else f"{time:%H:%M:%S}"  # as FEEL's time() reads it
    date = _read_date(field, field_input.raw)
    if field.subtype == "date":
        return date
    time = _read_time(field, field_input.raw)
    if date is None and time is None:
        return None
    if date is None or time is None:
        raise Wrong(_("%(label)s needs both date and time.", label=field.label))
    return dt.datetime.combine(date, time, BANGKOK)


def _read_date(field: Field, raw: RawInputs) -> dt.date | None:
    day, month, year = (
        plain_digits(_first_input(raw, f"{field.name}:{part}").strip()) for part in ("day", "month", "year")
    )
    if not (day or month or year):
        return None
    missing = [name for text, name in ((day, _("day")), (month, _("month")), (year, _("year"))) if not text]
    if missing:
        raise Wrong(_("%(label)s still needs: %(parts)s.", label=field.label, parts=", ".join(missing)))
    if not all(text.isdecimal() and len(text) <= _MAX_DATE_PART_DIGITS for text in (day, month, year)):
        raise Wrong(invalid_date_message(field.label))
    try:
        return dt.date(_read_common_year(year), int(month), int(day))
    except ValueError as error:
        raise Wrong(_("%(label)s: this day does not exist in that month.", label=field.label)) from error


MIN_BUDDHIST_YEAR = 2400
MAX_BUDDHIST_YEAR = 2700
_MAX_DATE_PART_DIGITS = 9  # A longer number could overflow the date constructor.


def _read_time(field: Field, raw: RawInputs) -> dt.time | None:
    # "น." is the Thai suffix for a time of day.
    typed = plain_digits(_first_input(raw, f"{field.name}:time").strip().removesuffix("น.").removesuffix("น").strip())
    if not typed:
        return None
    match = _TIME.fullmatch(typed)
    if not match:
        raise Wrong(_("%(label)s must be a time, like 13:30.", label=field.label))
    return dt.time(int(match[1]), int(match[2]))


def _datetime_inputs(field: Field, value: object) -> dict[str, list[str]]:
    if isinstance(value, str):
        try:
            value = _parse_datetime(value, field.subtype)
        except (ValueError, KeyError, OSError):  # The value or its time zone is invalid.
            return {}
    inputs: dict[str, list[str]] = {}
    if isinstance(value, dt.datetime):
        value = value.astimezone(BANGKOK) if value.tzinfo else value
        inputs[f"{field.name}:time"] = [f"{value:%H:%M}"]
    if isinstance(value, dt.time):
        inputs[f"{field.name}:time"] = [f"{value:%H:%M}"]
    if isinstance(value, dt.date):
        inputs |= {
            f"{field.name}:day": [str(value.day)],
            f"{field.name}:month": [str(value.month)],
            f"{field.name}:year": [str(reader_year(value.year))],
        }
    return {name: texts for name, texts in inputs.items() if name in field.names()}


def _parse_datetime(text: str, subtype: str) -> dt.datetime | dt.time:
    """Parse a FEEL or timer timestamp, with an optional zone such as `…@Asia/Tokyo` or `…[Asia/Tokyo]`."""
    iso_text, _at, zone = text.replace("[", "@").removesuffix("]").partition("@")
    if subtype == "time":
        return dt.time.fromisoformat(iso_text)
    moment = dt.datetime.fromisoformat(iso_text)
    return moment.replace(tzinfo=ZoneInfo(zone)) if zone and moment.tzinfo is None else moment


_READERS: dict[FieldType, Callable[[FieldInput], object]] = {
    FieldType.TEXTFIELD: _read_text,
    FieldType.TEXTAREA: _read_text,
    FieldType.NUMBER: _read_number,
    FieldType.CHECKBOX: _read_checkbox,
    FieldType.RADIO: _read_choice,
    FieldType.SELECT: _read_choice,
    FieldType.REFERENCE: _read_choice,
    FieldType.SEARCH: _read_choice,  # Used if no searchable records were supplied.
    FieldType.CHECKLIST: _read_choices,
    FieldType.DATETIME: _read_datetime,
}
