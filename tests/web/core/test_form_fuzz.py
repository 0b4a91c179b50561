"""Damaged pastes and oversized requests: none ends in an error, and no text comes back that was not sent.

300 of each run with all tests; `make fuzz` runs 20,000 (FUZZ_RUNS=n any other number, FUZZ_SEED=n others).
"""

from __future__ import annotations

import io
import random
from urllib.parse import urlencode

import pytest
from flask import Flask
from werkzeug.datastructures import FileStorage
from werkzeug.test import encode_multipart

from saanphaen.web.core.http import oversized_forms
from tests.support.core.entry_tables import ANSWERS, OPINIONS, SHEETS, attendance, minutes, shipped
from tests.support.core.task_forms import typed
from tests.support.files.fuzzing import RUNS, SEED, damaged

PASTES = (
    *(sheet for sheet, _expected, _said in SHEETS.values()),
    f"{ANSWERS}๓|เห็นด้วย|\n๑|ไม่รับ|แพง\n1) ค่ารถ\n๒|บางส่วน เนื่องจากงบ|",
    'ลำดับ|ภาคส่วน|ความเห็น\n1.|เอกชน|1.|ในเมือง\n2.|ที่ปัว\n2.|ประชาชน|"ขอ\nฝาย"\nรวม|2',
)


@pytest.mark.usefixtures("english")
def test_a_damaged_paste_is_taken_or_refused_by_each_table() -> None:
    known = {"unanswered": [{"id": who, "speaker": who, "text": text} for who, text in OPINIONS.items()]}
    for number in range(RUNS):
        chance = random.Random(f"{SEED}:{number}")
        sheet = damaged(chance.choice(PASTES).replace("|", "\t").encode(), chance).decode(errors="ignore")
        sheet = sheet.replace("\0", "")  # no request brings one
        try:
            if number % 3 == 0:
                bound = attendance(sheet)
            elif number % 3 == 1:
                bound = minutes({"opinions:pasted": sheet})
            else:
                bound = shipped("answers").submit(known, typed(**{"answers:pasted": sheet}))
        except Exception as fault:
            raise AssertionError(f"paste {SEED}:{number}: {sheet!r}") from fault
        assert not (sheet.strip() and bound.values), f"paste {SEED}:{number} has sent its form"


def test_what_remains_of_an_oversized_form_was_sent_just_so(monkeypatch) -> None:
    monkeypatch.setattr(oversized_forms, "KEPT_BYTES", 400)
    app, kept = Flask(__name__), 0

    def remains(body: bytes, kind: str) -> oversized_forms.RecoveredForm:
        with app.test_request_context(method="POST", data=body, content_type=kind):
            return oversized_forms.recover_oversized_form()

    for number in range(RUNS):
        chance = random.Random(f"{SEED}:{number}")
        texts = {f"v:{at}": "ก&=\r\n--" * chance.choice((0, 1, 5, 200)) for at in range(chance.randint(1, 5))}
        body, kind = urlencode(texts).encode(), "application/x-www-form-urlencoded"
        if number % 2:
            parts = [*texts.items(), ("file", FileStorage(io.BytesIO(chance.randbytes(2_000)), "แผน.pdf"))]
            chance.shuffle(parts)
            boundary, body = encode_multipart(dict(parts), boundary="between")
            kind = f"multipart/form-data; boundary={boundary}"

        found = remains(body, kind)

        assert dict(found.entries).items() <= texts.items(), number
        assert found.text_was_lost or dict(found.entries) == texts, number
        kept += len(found.entries)
        remains(damaged(body, chance), kind)
    assert kept > RUNS
