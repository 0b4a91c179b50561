"""The labels of certificates."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.plans.seals.models import OWN_INSTALLATION, KeyState

FIELDS: Final = {
    "unit": _l("Sending province or cluster"),
    "subject": _l("Name in the certificate"),
    "fingerprint": _l("Certificate fingerprint"),
    "valid_from": _l("Certificate valid from"),
    "valid_until": _l("Certificate valid until"),
}
STATES: Final = {
    KeyState.ACTIVE: _l("Key in use"),
    KeyState.PENDING: _l("Key not valid yet"),
    KeyState.REPLACED: _l("Key replaced"),
    KeyState.EXPIRED: _l("Key expired"),
    KeyState.WITHDRAWN: _l("Key withdrawn"),
}


def unit_label(unit: str) -> str:
    """Return the label of the unit to which a certificate belongs."""
    return _("Our certificate") if unit == OWN_INSTALLATION else area_name(unit)
