"""The two blueprints of the room: the projects of one working copy, and those of all sealed plans."""

from __future__ import annotations

from flask import Blueprint

blueprint = Blueprint("projects", __name__, url_prefix="/plans/<cycle>/<unit>")
sealed = Blueprint("project_search", __name__, url_prefix="/projects")
