"""Registers the shared pages and request handling with the web application.

Each feature package declares such a `WebArea`. The `Ordered` numbers position its routes in the access table.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.display.signers import register as install_signers
from saanphaen.web.core.forms.change_commands import register as install_changes
from saanphaen.web.core.forms.confirm_effects import register as install_confirm_effects
from saanphaen.web.core.forms.confirm_questions import register as install_confirm_questions
from saanphaen.web.core.forms.people_picker import blueprint as people_picker_blueprint
from saanphaen.web.core.help import blueprint as help_blueprint
from saanphaen.web.core.http.preferences import install_preferences
from saanphaen.web.core.navigation import blueprint as navigation_blueprint
from saanphaen.web.core.search.pages import SOURCES as SEARCH_SOURCES
from saanphaen.web.core.search.views import blueprint as search_blueprint
from saanphaen.web.core.withdrawals.views import blueprint as withdrawals_blueprint

AREA: Final = WebArea(
    blueprints=(navigation_blueprint, people_picker_blueprint, help_blueprint, search_blueprint, withdrawals_blueprint),
    set_up=(
        install_preferences,
        install_changes,
        install_signers,
        install_confirm_effects,
        install_confirm_questions,
    ),
    search=SEARCH_SOURCES,
)
