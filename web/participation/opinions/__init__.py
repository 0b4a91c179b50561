"""The staff pages of a consultation round's opinion register: lists, topics, answers and the report."""

from __future__ import annotations

# each import registers its pages
from web.participation.opinions import announce, exports, imports, register, release, report, views  # noqa: F401
from web.participation.opinions import manual_entry as keying  # noqa: F401
from web.participation.opinions import moderation as held  # noqa: F401
from web.participation.opinions import reason_templates as reasons  # noqa: F401
from web.participation.opinions.task_panels import install_panels
from web.participation.opinions.topics import actions as topic_acts  # noqa: F401
from web.participation.opinions.topics import answers, effects, sorting  # noqa: F401  # each adds its pages

__all__ = ["install_panels"]
