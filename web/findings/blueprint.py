"""The blueprint that the pages of this room share."""

from __future__ import annotations

from flask import Blueprint

from web.text.lists import year_words

blueprint = Blueprint("findings", __name__)
blueprint.add_app_template_global(year_words)
