"""The blueprint that this package's pages share."""

from __future__ import annotations

from flask import Blueprint

blueprint = Blueprint("findings", __name__)
