"""The editor lets an office's own process give its requests to the position."""

import pytest

from saanphaen.engine import DiagramSteps
from tests.support.pages.diagram_editor import new_draft_in_english
from tests.support.processes.private_requests import request_files

pytestmark = pytest.mark.browser


def test_the_properties_of_a_process_say_to_whom_its_requests_belong(desk, address, office):
    files = request_files("purchase")
    diagram = DiagramSteps(files["purchase.bpmn"])
    diagram.lay_out()
    draft = new_draft_in_english(desk, address, office, files | {"purchase.bpmn": diagram.written()})
    desk.goto(f"{address}/processes/drafts/{draft}/edit?step=decide")
    desk.wait_for_selector("[data-editor][data-state=ready]")
    desk.evaluate("window.saanphaenEditor.modeler.get('selection').select(null)")

    with desk.expect_response("**/save"):
        desk.get_by_label("Requests belong to").select_option(label="The requester's position", timeout=5_000)

    with office.engine.reading() as read:
        assert b'saanphaen:belongsTo="position"' in read.drafts.files(draft)["purchase.bpmn"]
