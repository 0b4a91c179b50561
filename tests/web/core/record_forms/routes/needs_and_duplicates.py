"""The routes that adopt an agency's need and merge duplicate offices."""

from tests.web.core.record_forms.routes import ADDS, NoOverwrite

ROUTES = {
    "needs.adopt": ADDS,
    "stakeholders.merge": NoOverwrite("It fills only empty details, and refuses an entry that is already merged."),
}
