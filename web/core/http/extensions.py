"""The Flask extensions, made once and bound to an application in create_app."""

from __future__ import annotations

from functools import cached_property

from flask_babel import Babel, Domain
from flask_login import LoginManager

from web.core.http.csrf_tokens import FormTokens
from web.core.text.template_texts import Catalogues


class _Languages(Babel):  # type: ignore[misc]  # Flask-Babel has no types
    @cached_property
    def domain_instance(self) -> Domain:
        return Catalogues(domain=self.domain)


class _Logins(LoginManager):  # type: ignore[misc]  # Flask-Login has no types
    def _session_protection_failed(self) -> bool:
        """Do not bind sessions to IP addresses, which change on mobile networks. The database tracks expiry."""
        return False


babel = _Languages()
csrf = FormTokens()
login_manager = _Logins()
