"""The wording of planners' decisions on publishing a file."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.plans.content.publication.models import Ruling

RULINGS: Final = {
    Ruling.CLEAR: _l("The matches are not citizen numbers"),
    Ruling.CONFIRM: _l("Confirmed to show no citizen number"),
    Ruling.REPLACE: _l("Uploaded to replace the edition's file"),
    Ruling.KEEP_PRIVATE: _l("Kept private"),
}


def publication_facts(details: Mapping[str, object]) -> list[str]:
    """Return the ruling of an audit entry, and the names and hashes of its files."""
    files = (
        f"{text(row, 'name')} SHA-256 {text(row, 'copy') or text(row, 'sha256')}".strip()
        for row in rows(details.get("subjects"))
    )
    return [str(RULINGS[Ruling(text(details, "ruling"))]), *files]
