"""The blueprint on which the modules of this package register their pages."""

from __future__ import annotations

from flask import Blueprint

blueprint = Blueprint("processes", __name__)
