"""The register of a round of consultation for those who work in it: lists, topics, answers, the report."""

from __future__ import annotations

from web.opinions import (  # noqa: F401  # each adds its pages
    announce,
    answers,
    effects,
    exports,
    held,
    imports,
    keying,
    reasons,
    register,
    release,
    report,
    sorting,
    topic_acts,
    views,
)
from web.opinions.beside_task import install_panels

__all__ = ["install_panels"]
