"""The embedded data is read as the manual describes it, and any other data is refused."""

from __future__ import annotations

import io
from contextlib import suppress

import orjson
import pytest

from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import SEALED_PDF
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.plans.paper_records.exchange.errors import PackageMalformed, PackageTooLarge, PackageTooNew
from saanphaen.workflows.plans.paper_records.exchange.package import write_package
from saanphaen.workflows.plans.paper_records.exchange.parsing import read_package
from tests.support.files.hostile_files import pdf
from tests.support.plans.content_files import documented_example, example

CONTENT = ("offers", 0, "content")


def changed(path, value):
    data = part = documented_example()
    for key in path[:-1]:
        part = part[key]
    part[path[-1]] = value
    return orjson.dumps(data)


def paths_in(value, path=()):
    keys = value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ()
    for key in keys:
        yield (*path, key)
        yield from paths_in(value[key], (*path, key))


def test_the_documented_example_survives_reading_and_writing():
    expected = changed((*CONTENT, "objects", 1, "body", "money", 0, "stage"), "asked")
    assert orjson.loads(write_package(read_package(orjson.dumps(documented_example())))) == orjson.loads(expected)


@pytest.mark.parametrize(
    ("path", "value", "error"),
    [
        (("version",), 4, PackageTooNew),
        ((*CONTENT, "schema"), 99, PackageTooNew),
        (("version",), 2, PackageMalformed),
        (("statement",), [], PackageMalformed),
        (("statement", 0, "requested"), "absent", PackageMalformed),
        (("statement", 0, "own", 0, "satang"), -1, PackageMalformed),
        (("statement", 0, "own", 0, "satang"), 10**15, PackageMalformed),
        (("statement", 0, "own"), [{"year": 0, "satang": 1}, {"year": 2028, "satang": 1}], PackageMalformed),
        (("statement", 0, "own", 0, "year"), 99999, PackageMalformed),
        (("statement", 0, "own"), [{"year": 2028, "satang": 1}] * 2, PackageMalformed),
        (("received", 0, "at"), "2026-11-24", PackageMalformed),
        (("held_offers",), example()["offers"], PackageMalformed),
        (("unknown",), 1, PackageMalformed),
        (("kind",), "edition", PackageMalformed),
        (("issuer", "at"), "2026-11-24T02:30:00", PackageMalformed),
        (("offers", 0, "uid"), "a1", PackageMalformed),
        (("offers", 0, "provinces"), ["TH-00"], PackageMalformed),
        ((*CONTENT, "frame", "unit"), "TH-50", PackageMalformed),
        ((*CONTENT, "frame", "last_year"), 10**9, PackageMalformed),
        ((*CONTENT, "objects", 0, "parent"), "a1", PackageMalformed),
        ((*CONTENT, "objects", 1, "uid"), "p1", PackageMalformed),
        ((*CONTENT, "objects", 1, "body", "money", 0, "satang"), -1, PackageMalformed),
    ],
)
def test_data_that_breaks_the_format_is_refused(path, value, error):
    with pytest.raises(error):
        read_package(changed(path, value))


def test_any_value_in_any_field_is_either_refused_or_read_consistently():
    for path in paths_in(documented_example()):
        for value in (None, True, -1, 2**63, 1.5, "", "content", [], ["content"], {}, {"content": 1}):
            package = None
            with suppress(PackageMalformed, PackageTooNew):
                package = read_package(changed(path, value))
            assert package is None or read_package(write_package(package)) == package


def test_unreadable_and_oversized_data_is_refused():
    for data in (b"", b"\xff", b"[]", b"[" * 5000):
        with pytest.raises(PackageMalformed):
            read_package(data)
    with pytest.raises(PackageTooLarge):
        read_package(b" " * 10_000_001)


def test_a_sender_cannot_name_the_accounts_or_offices_of_the_recipient():
    answers = [{"code": "no_place", "by": "governor", "on": "2026-11-24"}]
    body = {"name": "ถนน", "answers": answers, "parties": [{"name": "แขวงทางหลวง", "unit": "TH-52-A1"}]}
    (offer,) = read_package(changed((*CONTENT, "objects", 0, "body"), body)).offers
    assert [text in offer.content for text in ("แขวงทางหลวง", "governor", "TH-52-A1")] == [True, False, False]


def test_a_sealed_pdf_may_have_an_attachment_but_no_script(tmp_path):
    store = DirectoryStore(tmp_path)
    with_attachment = pdf(b"<</Type/EmbeddedFile>>")
    assert store.receive(io.BytesIO(with_attachment), also=[SEALED_PDF]).stored.media_type == "application/pdf"
    with pytest.raises(FileRefused):
        store.receive(io.BytesIO(with_attachment))
    with pytest.raises(FileRefused):
        store.receive(io.BytesIO(pdf(b"<</S/JavaScript/EmbeddedFile 1>>")), also=[SEALED_PDF])


PROPOSED = {"reference": "e1", "offer": "7f3a", "uid": "p1", "edition": 1, "act": "propose", "at": "2026-11-24T02:00Z"}


@pytest.mark.parametrize(
    "fault",
    [
        {"act": "accept"},
        {"act": "report"},
        {"reference": ""},
        {"reference": "e1"},
        {"at": "2026-11-24"},
        {"offer": "x"},
    ],
)
def test_an_event_must_be_well_formed_and_belong_to_the_sender(fault):
    valid = example() | {"version": 2, "events": [PROPOSED]}
    assert read_package(orjson.dumps(valid)).events
    for invalid in ({"version": 1}, {"events": []}, {"events": [PROPOSED, PROPOSED | {"reference": "e2"} | fault]}):
        with pytest.raises(PackageMalformed):
            read_package(orjson.dumps(valid | invalid))
