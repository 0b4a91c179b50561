"""Checks the office key, with which the installation digitally signs ("seals") PDFs."""

from __future__ import annotations

import datetime as dt
import os
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.web.cli.doctor.permissions import check_secret_mode
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.plans.seals.certificates import certificate_row
from saanphaen.workflows.plans.seals.errors import KeyRefused
from saanphaen.workflows.plans.seals.models import OWN_INSTALLATION, KeyState, SealCertificate
from saanphaen.workflows.plans.seals.office_key import OfficeKey

_CHECK: Final = "office_key"
_NOTICE: Final = dt.timedelta(days=60)


def office_key(session: Session, now: dt.datetime, settings: Settings) -> DoctorFinding:
    """Warn about a key that cannot seal or expires soon. People can sign without one."""
    path = settings.office_key_file
    if not os.access(path, os.F_OK):
        message = _l("There is no office key, so signed documents are unsealed: run `saanphaen documents key create`.")
        return warning(_CHECK, message, state="missing")
    try:
        key = OfficeKey.read(path)
    except KeyRefused:
        message = _l("The office key %(file)s cannot be read. Check its owner, or replace it.", file=str(path))
        return warning(_CHECK, message, state="unreadable")
    if finding := check_secret_mode(_CHECK, path, mode=0o600):
        return finding
    certificate = session.get(SealCertificate, (key.fingerprint, OWN_INSTALLATION)) or certificate_row(
        key.certificate, now
    )
    state = certificate.state(now)
    if state not in {KeyState.ACTIVE, KeyState.REPLACED}:
        message = _l(
            "The office key is withdrawn or not valid today, so signed documents are unsealed: run"
            " `saanphaen documents key create --replace`."
        )
        return warning(_CHECK, message, state=state)
    if certificate.valid_until < now + _NOTICE:
        day = certificate.valid_until.date().isoformat()
        message = _l("The office key expires on %(day)s. Replace it, and send out the new certificate.", day=day)
        return warning(_CHECK, message, state=state)
    return good(_CHECK, _l("The office key can seal documents."), state=state, fingerprint=key.fingerprint)
