"""The Flask extensions, made once and bound to an application in create_app."""

from __future__ import annotations

from flask_babel import Babel
from flask_login import LoginManager

from web.core.form_tokens import FormTokens

babel = Babel()
csrf = FormTokens()
login_manager = LoginManager()
