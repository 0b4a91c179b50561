"""What must be with an edition at each step that sends it on: administrators look it up and change it."""

from __future__ import annotations

from web.plans.required_files.views import blueprint

__all__ = ["blueprint"]
