"""Explains why a server's certificate was rejected, and how to put it right."""

from __future__ import annotations

import re
from typing import Final

from flask_babel import gettext as _

_OUTDATED: Final = re.compile(r"has expired|not yet valid")
_OTHER_NAME: Final = re.compile(r"(Hostname|IP address) mismatch")
_MALFORMED: Final = re.compile(r"key usage|Key Identifier|Basic Constraints|not marked critical|invalid CA")


def describe_certificate_problem(reason: str) -> str:
    """Return OpenSSL's reason with its remedy."""
    problem = _("The server's certificate was rejected (%(reason)s).", reason=reason.rstrip("."))
    return f"{problem} {_remedy(reason)}"


def _remedy(reason: str) -> str:
    if _OUTDATED.search(reason):
        return str(_("Have it renewed, and check this machine's clock."))
    if _OTHER_NAME.search(reason):
        return str(_("Use a host name that the certificate lists, or have one issued for this name."))
    if _MALFORMED.search(reason):
        return str(
            _(
                "Have the certificate or its authority's certificate reissued with the extensions that RFC 5280 "
                "requires. Python checks them from version 3.13: see docs/administration/deployment.md."
            )
        )
    return str(
        _(
            "Check that the server sends its intermediate certificates. To trust a private authority or a "
            "self-signed certificate, add it to the file that SSL_CERT_FILE and REQUESTS_CA_BUNDLE name. "
            "The environment's values of both override the settings file."
        )
    )
