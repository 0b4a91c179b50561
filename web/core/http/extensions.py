"""The Flask extensions, made once and bound to an application in create_app."""

from __future__ import annotations

from flask_babel import Babel
from flask_login import LoginManager

from saanphaen.web.core.http.csrf_tokens import FormTokens


class _Logins(LoginManager):  # type: ignore[misc]  # Flask-Login has no types
    def _session_protection_failed(self) -> bool:
        """Do not bind sessions to IP addresses, which change on mobile networks. The database tracks expiry."""
        return False


babel = Babel()
csrf = FormTokens()
login_manager = _Logins()
