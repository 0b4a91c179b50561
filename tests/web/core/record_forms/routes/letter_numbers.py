"""The route that numbers a signed letter."""

from tests.web.core.record_forms.routes import OwnVersion

ROUTES = {"documents.save_number": OwnVersion("previous", "test_an_older_page_does_not_replace_a_letters_number")}
