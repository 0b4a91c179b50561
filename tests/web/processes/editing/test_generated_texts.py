"""What the editor generates appears in the reader's words, without its Thai titles or internal names."""

from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.processes.dialog_drafts import FILE, TRIP, with_parallel_steps
from tests.support.processes.statutory_step import FIRST


def test_the_list_of_steps_does_not_show_the_variable_that_notes_a_return(shared_product):
    review = NewStep("Review", "governor", approval=True, return_to="ask")
    files = insert_step(with_parallel_steps(TRIP), FILE, review, after="hotel").files
    with shared_product.engine.unit_of_work() as uow:
        draft = uow.drafts.create(files).id

    page = shared_product.browser(FIRST, "system_admin@TH").get(f"/processes/drafts/{draft}/steps").text

    assert "มีการส่งกลับหรือไม่" in page
    assert "(returned_" not in page
