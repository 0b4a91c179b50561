"""The blueprint that the pages of this room share, and how the addresses of a round begin."""

from __future__ import annotations

from typing import Final

from flask import Blueprint

blueprint = Blueprint("opinions", __name__)
ROUND: Final = "/plans/<cycle>/<unit>/opinions/<int:number>"
