"""An upload that the form parser cannot keep in the temporary folder is refused like one to a full file store."""

import errno
import io
import os
import tempfile

import pytest
from structlog.testing import capture_logs

from tests.support.processes.private_requests import PLANNERS, prepare_office
from tests.support.processes.request_runs import open_task, start


@pytest.mark.parametrize(
    ("cause", "headers"), [(errno.ENOSPC, {"Referer": "http://localhost/tasks"}), (errno.EDQUOT, {})]
)
def test_the_upload_is_refused_and_the_typed_text_is_kept(product, monkeypatch, cause, headers):
    class FullFile(io.BytesIO):
        def write(self, _data):
            raise OSError(cause, os.strerror(cause))

    prepare_office(product)
    request_id = start(product, "leave")
    task = open_task(product, request_id, "ask")
    planner = product.browser(product.holder(PLANNERS).actor.id, PLANNERS)
    monkeypatch.setattr(tempfile, "TemporaryFile", lambda **_options: FullFile())
    form = {"v:proof": (io.BytesIO(b"%PDF" * 150_000), "a.pdf"), "v:comment": "ลาสองวัน"}

    with capture_logs() as logs, planner.post(f"/tasks/{task.id}/complete", form, headers=headers) as answer:
        page = answer.text
    answer.request.input_stream.close()  # The test client keeps a large body in a file of its own.

    assert "พื้นที่เก็บไฟล์เต็ม" in page
    assert "ลาสองวัน" in page
    assert open_task(product, request_id, "ask").id == task.id
    (entry,) = (entry for entry in logs if entry["event"] == "upload_not_possible")
    assert (entry["log_level"], entry["reason"]) == ("warning", os.strerror(cause))
