"""The blueprint to which each module of `/v2` adds its routes."""

from __future__ import annotations

from flask import Blueprint

blueprint = Blueprint("v2", __name__, url_prefix="/v2")
