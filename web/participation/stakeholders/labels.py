"""The labels of the stakeholder register."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.participation.stakeholders.classification import district_names

KINDS: Final = {
    "women": _l("Women"),
    "youth": _l("Children and youth"),
    "older": _l("Older people"),
    "disabled": _l("People with disabilities"),
    "farmers": _l("Farmers and fishers"),
    "workers": _l("Workers and employees"),
    "ethnic": _l("Ethnic groups"),
    "environment": _l("Nature and environment"),
    "culture": _l("Religion and culture"),
    "education": _l("Education and research"),
    "media": _l("News media"),
    "tourism": _l("Tourism"),
    "trade": _l("Trade and industry"),
    "community": _l("Communities"),
    "other": _l("Other"),
}
GROUPS: Final = {**SECTORS, **KINDS}
FIELDS: Final = {
    "name": _l("Organisation"),
    "sector": _l("Sector"),
    "kind": _l("Kind of organisation"),
    "district": _l("District"),
    "contact": _l("Contact person"),
    "phone": _l("Phone"),
    "email": _l("Email"),
}
STATUSES: Final = {
    "invalid": _l("Skipped: the name is missing or too long"),
    "ambiguous": _l("Skipped: several entries have this name, so add the district"),
    "closed": _l("Skipped: this office is closed"),
    "own_office": _l("Skipped: the provincial office is the host"),
    "not_editable": _l("Skipped: only its province can change this entry"),
    "outside_cluster": _l("Skipped: its province is not in this cluster"),
    "no_sector": _l("To add, sector unknown"),
    "changed": _l("To update"),
    "new": _l("To add"),
    "repeated": _l("Skipped: repeats an earlier row"),
    "same": _l("Already in the register"),
}
MERGED_RECORDS: Final = {
    "project": _l("Projects in draft plans"),
    "activity": _l("Activities in draft plans"),
    "indicator": _l("Indicators in draft plans"),
    "budget_project": _l("Projects in fiscal years"),
    "measure": _l("Measures in the catalogue"),
    "commitment": _l("Commitments in partnerships"),
    "seat": _l("Seats on committees"),
    "survey_link": _l("Links to surveys"),
}


def value_label(field: str, value: str) -> str:
    """Return the label of a stored value."""
    if field == "district":
        return district_names(value.rpartition("-")[0]).get(value, "")
    return str(GROUPS.get(value, "")) if field in {"sector", "kind"} else value


def options(provinces: Sequence[str]) -> dict[str, dict[str, str]]:
    """Return the labels of the sectors, kinds and districts to choose from."""
    return {
        "sector": {code: str(label) for code, label in SECTORS.items()},
        "kind": {code: str(label) for code, label in KINDS.items()},
        "district": {
            code: f"{name} ({area_label(province)})" if provinces[1:] else name
            for province in provinces
            for code, name in district_names(province).items()
        },
    }
