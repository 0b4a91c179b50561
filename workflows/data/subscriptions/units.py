"""Works out a table's unit from the fields of Thailand's Government Data Catalog.

In the schema of ckanext-thai_gdc, the unit and its multiplier are separate optional fields of both the dataset and
the resource.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final, NamedTuple

from saanphaen.workflows.core.typed_values.numbers import MULTIPLIER_WORD, MULTIPLIERS

FIELDS: Final = ("unit_of_measure", "unit_of_multiplier", "unit_of_multiplier_other")
# The Thai values of the multiplier field: "ones", "other", "unknown", "none" and the powers of ten.
_ONES: Final = "หน่วย"
_OTHER: Final = "อื่นๆ"
_UNSTATED: Final = frozenset({"-", "ไม่ทราบ"})
_NONE: Final = "ไม่มี"
_POWERS: Final = (_ONES, "สิบ", *MULTIPLIERS)
_WORDS_BY_NUMBER: Final = {str(10**exponent): word for exponent, word in enumerate(_POWERS)}
_MULTIPLIER: Final = re.compile(f"(สิบ|{MULTIPLIER_WORD}(?!ธ))+")


class PublishedUnit(NamedTuple):
    """Either the unit, or the candidates about which the reviewer is asked. Both are empty if nothing is stated."""

    certain: str = ""
    candidates: tuple[str, ...] = ()


def published_unit(dataset: Mapping[str, str], resource: Mapping[str, str]) -> PublishedUnit:
    """Join the multiplier and the unit, as in ล้านบาท (million baht).

    Both arguments have the keys in `FIELDS`.

    The resource's fields take precedence. The result has only candidates if the resource states a unit and only the
    dataset has a multiplier, or if the multiplier is unreadable, lacks a unit or contradicts it.
    """
    resource_unit = resource["unit_of_measure"].strip("-")
    unit = resource_unit or dataset["unit_of_measure"].strip("-")
    resource_multiplier = _multiplier(resource, unit)
    multiplier = resource_multiplier or _multiplier(dataset, unit)
    multiplier_in_unit = _MULTIPLIER.search(unit)
    if multiplier in {"", _ONES} or (multiplier_in_unit and multiplier_in_unit[0] == multiplier):
        return PublishedUnit(unit)
    if not unit:
        return PublishedUnit(candidates=(multiplier,))
    if not _MULTIPLIER.fullmatch(multiplier):
        return PublishedUnit(candidates=(f"{unit} ({multiplier})", unit))
    if multiplier_in_unit:
        return PublishedUnit(candidates=(unit, multiplier + unit))
    if (
        resource_unit and not resource_multiplier
    ):  # The resource may repeat the dataset's unit, or replace its multiplier too.
        return PublishedUnit(candidates=(multiplier + unit, unit))
    return PublishedUnit(multiplier + unit)


def _multiplier(fields: Mapping[str, str], unit: str) -> str:
    """Return the selected or typed multiplier. Publishers type ล้าน, ล้านบาท or 1,000,000."""
    text = fields["unit_of_multiplier"]
    if text.replace(" ", "") == _OTHER:
        text = fields["unit_of_multiplier_other"]
    if text and text in {_NONE, unit} and not _MULTIPLIER.fullmatch(text):
        return _ONES
    text = text.removesuffix(unit).strip() or text
    return "" if text in _UNSTATED else _WORDS_BY_NUMBER.get(text.replace(",", ""), text)
