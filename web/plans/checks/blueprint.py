"""The blueprint that this package's pages share."""

from __future__ import annotations

from flask import Blueprint

from saanphaen.web.core.permissions.access_expectations import set_access_heading

blueprint = Blueprint("findings", __name__)
set_access_heading(blueprint, "plans")
