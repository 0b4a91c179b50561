"""Gets administrators past the two-factor enrolment that their first sign-in asks for."""

from __future__ import annotations

import datetime as dt
import re

import pyotp
from flask import Flask
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.organization.accounts.credentials.sessions import SignInStage
from saanphaen.web.organization.accounts.models import WebSession

ENROLMENT = "/account/second-factor"
SET_UP = f"{ENROLMENT}/set-up"


def skip_enrolment(app: Flask, location: str | None) -> None:
    """If a sign-in led to the enrolment, complete its session as a provider's second factor would.

    The account gets no authenticator, so that tests on a stopped clock can sign in repeatedly and confirm by password.
    """
    if (location or "").startswith(ENROLMENT):
        newest = select(WebSession.id).where(WebSession.stage == SignInStage.ENROL).order_by(WebSession.id.desc())
        complete = update(WebSession).where(WebSession.id == newest.limit(1).scalar_subquery())
        with app.extensions[EXTENSION].engine.unit_of_work(SYSTEM) as uow:
            uow.session.execute(complete.values(stage=SignInStage.FULL))


def enrolment_form(page: str, now: dt.datetime | None = None) -> dict[str, str]:
    """Return the answer to the set-up page, with the code that an authenticator shows."""
    authenticator = pyotp.TOTP(re.findall(r"[?&;]secret=(\w+)", page)[0])
    code = authenticator.at(now) if now else authenticator.now()
    return {"secret": re.findall(r'name="secret" value="([^"]+)"', page)[0], "code": code}
