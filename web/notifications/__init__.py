"""What a person is told: the bell in the frame, the list, how it leaves, and the pages on which that is chosen."""

from __future__ import annotations

from flask import Flask

from web.notifications import addresses, deliveries, feeds, message_texts, settings, views


def install_notifications(app: Flask) -> None:
    """Register the pages."""
    for room in (views, settings, addresses, feeds, deliveries, message_texts):
        app.register_blueprint(room.blueprint)


__all__ = ["install_notifications"]
