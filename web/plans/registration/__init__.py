"""The form that registers the plan in force, and what other pages show of a registration."""

from __future__ import annotations

from saanphaen.web.plans.registration.views import blueprint

__all__ = ["blueprint"]
