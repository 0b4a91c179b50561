"""A slip of paper for one person: under which name to sign in, the address and code to type, the same as a picture."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from markupsafe import Markup

from web.accounts.invitations import Admission
from web.accounts.links import address_of
from web.accounts.sign_in_methods import WaysIn
from web.core.composition import composition
from web.core.qr_codes import picture_of
from web.text.template_texts import language


@dataclass(frozen=True, slots=True)
class Slip:
    """What stands on it."""

    language: str
    name: str
    positions: Sequence[str]
    later: Sequence[tuple[str, str]]  # with what one signs in from then on
    by_address: bool  # the e-mail address opens it as well
    code: str
    picture: Markup
    ends_at: dt.datetime


def slip_of(admission: Admission, positions: Sequence[str], site_url: str) -> Slip:
    """Return the slip of a person, in the language that is spoken at the moment."""
    ways = WaysIn(composition().settings.sign_in_providers, admission.may_use_password, admission.has_password)
    return Slip(
        language=language(),
        name=admission.name,
        positions=positions,
        later=ways.later(admission.lasting_login),
        by_address=admission.login != admission.lasting_login and (admission.may_use_password or not ways.providers),
        code=admission.token,
        picture=picture_of(address_of(admission.token, site_url)),
        ends_at=admission.ends_at,
    )
