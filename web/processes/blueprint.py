"""The blueprint on which the modules of this package register their pages."""

from __future__ import annotations

from flask import Blueprint

from saanphaen.web.core.permissions.access_expectations import set_access_heading

blueprint = Blueprint("processes", __name__)
set_access_heading(blueprint, "administration")
