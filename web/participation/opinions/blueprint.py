"""The blueprint of the opinion pages, and the URL prefix of a round."""

from __future__ import annotations

from typing import Final

from flask import Blueprint

blueprint = Blueprint("opinions", __name__)
ROUND: Final = "/plans/<cycle>/<unit>/opinions/<int:number>"
