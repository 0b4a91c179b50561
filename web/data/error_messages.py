"""The messages for the error codes of the data catalogue."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "data_area_unknown": _l("This area code does not exist. Check the province, district or tambon."),
    "data_changed": _l("Someone else changed this data in the meantime. Review it and save again."),
    "data_field_invalid": _l("An entry is missing, too long or out of range. Correct it and try again."),
    "data_jump_unconfirmed": _l("A number differs more than tenfold from the last one. Check its unit and confirm it."),
    "data_link_invalid": _l("Enter a link that begins with https:// or http://."),
    "data_measure_exists": _l("Another measure has or had this name and unit. Use that one, or choose another name."),
    "data_number_invalid": _l("Enter a number with at most 20 digits before and 30 after the decimal point."),
    "data_period_invalid": _l("Enter a period with its year, such as 2567, Q1/2567 or 12/2567."),
    "data_period_mismatch": _l("This period does not fit the measure. Enter the nearest one, %(nearest)s."),
    "data_release_empty": _l(
        "No number would become public. Add values, include provisional figures, or restore an archived measure."
    ),
    "data_release_individuals": _l(
        "This table has rows about individual people, so it cannot become open data. "
        "Import totals by area or group, and release those."
    ),
    "data_release_too_large": _l("A release holds at most 200,000 values. Divide the table into several measures."),
    "data_release_outdated": _l("The data changed after your preview, so nothing was released. Preview it again."),
    "ckan_failed": _l("The catalogue could not be read. Check the address, or try again later."),
    "subscription_not_found": _l("This subscription does not exist, or it has been ended."),
}
