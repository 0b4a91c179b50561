"""Names the provinces and budget units whose rows an import can take."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.imports.readers.interpretation.model import RowOwner
from saanphaen.workflows.imports.readers.owners.names import BELOW, EMPTY, OTHERS, UNSTATED


def owner_label(owner: RowOwner) -> str:
    """Return the name as the file writes it, or describe the rows that have none."""
    key = owner.choice.subject
    if key.startswith(BELOW):
        return str(_("(empty, below %(name)s)", name=owner.name))
    if owner.name:
        return area_name(owner.name)  # Statistics give the nation and the regions by their codes.
    labels = {EMPTY: _("(empty)"), UNSTATED: _("(no province or unit stated)"), OTHERS: _("(all further names)")}
    return str(labels[key])
