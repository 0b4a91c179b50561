"""The labels of checks and photographs."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.budget.monitoring.visits.states import Location, UsageVerdict

VERDICTS: Final[Mapping[str, LazyString]] = {
    UsageVerdict.IN_USE: _l("Used as intended"),
    UsageVerdict.PARTLY_USED: _l("Partly used or in need of repair"),
    UsageVerdict.NOT_USED: _l("Unused or abandoned"),
    UsageVerdict.NOTHING_LASTING: _l("No lasting output to check"),
}
LOCATIONS: Final[Mapping[str, LazyString]] = {
    Location.UNKNOWN: _l("The photograph states no place."),
    Location.AT_SITE: _l("Taken within 500 m of the project."),
    Location.AWAY: _l("Taken more than 500 m from the project."),
    Location.IN_AREA: _l("Taken within the province. The project has no coordinates."),
    Location.OUTSIDE_AREA: _l("Taken outside the province."),
}
REFUSALS: Final[Mapping[str, LazyString]] = {
    "too_large": _l("The photograph is larger than 20 MB. Send a smaller copy."),
    "too_many_pixels": _l("The photograph has too many pixels. Send a smaller copy."),
    "heic": _l("This is a HEIC file. Save it as JPEG, or send it from Safari on the iPhone."),
    "other_type": _l("This is not a photograph. Choose a JPEG, PNG or WebP file."),
    "broken": _l("The photograph is damaged or incomplete. Send the original again."),
    "quota": _l("A visit holds 20 photographs. Delete one first."),
}
