"""The blueprint of the opinion pages, and the URL prefix of a round."""

from __future__ import annotations

from typing import Final

from flask import Blueprint

from saanphaen.web.core.permissions.access_expectations import set_access_heading

blueprint = Blueprint("opinions", __name__)
set_access_heading(blueprint, "plans")
ROUND: Final = "/plans/<cycle>/<unit>/opinions/<int:number>"
