"""Names the funders of a plan's money."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.core.typed_values.funding_sources import Funder

FUNDER_LABELS: Final[Mapping[Funder, LazyString]] = {
    Funder.PROVINCE: _l("Province"),
    Funder.CLUSTER: _l("Cluster"),
    Funder.MINISTRY: _l("Ministries"),
    Funder.OTHER: _l("Other funders"),
}


def funder_label(funder: Funder, level: str) -> str:
    """Name a funder as a plan of this level sees it."""
    return str(_l("Own budget") if funder == level else FUNDER_LABELS[funder])
