"""Names the files that installations exchange."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.plans.models import PackageKind


def contents_label(kind: str, edition: int) -> str:
    """Return the label for a file's contents: an edition, a call, offered projects, or the answers to them."""
    if kind == PackageKind.EDITION:
        return str(_("Edition %(number)s", number=edition))
    if kind == PackageKind.CALL:
        return str(_("The cluster's call for offers"))
    return str(_("Offers to the cluster") if kind == PackageKind.OFFERS else _("The cluster's answers"))


def recipient_label(unit: str) -> str:
    """Return the name of a recipient."""
    return str(_("the national reviewers")) if unit == NATION else area_name(unit)


def outgoing_label(kind: str, edition: int, recipient: str) -> str:
    """Return the label for a file's contents and recipient."""
    unit = _("all its provinces") if kind == PackageKind.CALL else recipient_label(recipient)
    return str(_("%(contents)s, for %(unit)s", contents=contents_label(kind, edition), unit=unit))


def incoming_label(kind: str, edition: int, sender: str) -> str:
    """Return the label for a file's contents and sender."""
    return str(_("%(contents)s, from %(unit)s", contents=contents_label(kind, edition), unit=area_name(sender)))
