"""The routes of notifications, their settings and their templates."""

from saanphaen.web.notifications.template_form import TemplateForm
from tests.web.core.record_forms.routes import CHANGES_STATE, OWN_DATA, READS, NoOverwrite, Versioned

ROUTES = {
    "notifications.read_all": NoOverwrite("It only marks the sender's own messages as read."),
    "notification_settings.save": OWN_DATA,
    "notification_settings.add_mute": OWN_DATA,
    "notification_settings.end_mute": OWN_DATA,
    "own_addresses.new_feed": OWN_DATA,
    "own_addresses.new_webhook": OWN_DATA,
    "own_addresses.new_line_code": OWN_DATA,
    "own_addresses.new_browser": OWN_DATA,
    "own_addresses.remove": OWN_DATA,
    "own_addresses.line_events": NoOverwrite("LINE reports that a person has linked or blocked their own account."),
    "deliveries.find": READS,
    "deliveries.again": CHANGES_STATE,
    "message_texts.save": Versioned(TemplateForm, "test_an_older_page_neither_replaces_nor_resets_a_template"),
}
