"""The staff pages of a consultation round's opinion register: lists, topics, answers and the report."""

from __future__ import annotations

from saanphaen.web.participation.opinions import (  # noqa: F401  # each adds its pages
    announce,
    exports,
    imports,
    manual_entry,
    moderation,
    reason_templates,
    register,
    release,
    report,
    views,
)
from saanphaen.web.participation.opinions.task_panels import install_panels
from saanphaen.web.participation.opinions.topics import actions as topics_actions  # noqa: F401
from saanphaen.web.participation.opinions.topics import answers, corrections, effects, sorting  # noqa: F401

__all__ = ["install_panels"]
