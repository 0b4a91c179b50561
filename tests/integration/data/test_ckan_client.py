"""The CKAN client, against the stand-in on loopback."""

import datetime as dt
import socket
import threading

import pytest

from saanphaen.web.core.outbound import http_client
from saanphaen.web.data.subscriptions.transport import CheckedTransport
from saanphaen.workflows.data.subscriptions import ckan
from saanphaen.workflows.data.subscriptions.datasets import read_dataset
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.urls import CkanAddress, parse_address
from tests.support.servers.ckan import LOOPBACK, PUBLISHER, Response, ckan_site, error, success

SITE = "https://data.example"
TABLE = "ปี,จำนวน\r\n" + "".join(f"{2540 + number},{number}.10\r\n" for number in range(25))
HTML = b"<!DOCTYPE html><p>Please sign in"


@pytest.fixture
def site():
    with ckan_site("/open/data") as running:
        yield running


def client(site, allowed=LOOPBACK, seconds=60):
    return ckan.Ckan(site.url, CheckedTransport(allowed), seconds=seconds)


def fetch(site, name="t.csv", allowed=LOOPBACK, **fields):
    site.publish("d", site.resource(name, TABLE, id="r", **fields))
    reader = client(site, allowed)
    return reader.table(reader.dataset("d").tables[0]).decode("utf-8-sig")


def failure_of(function, *arguments, **options):
    with pytest.raises(CatalogueFailed) as raised:
        function(*arguments, **options)
    return raised.value.failure


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (f" {SITE}/dataset/dataset_10_34/#top\n", CkanAddress(SITE, "dataset_10_34")),
        ("DATA.example/th/dataset/a/resource/1/download/ข้อมูล 1.csv", CkanAddress(SITE, "a")),
        (f"{SITE}/open/data/en/dataset/activity/a", CkanAddress(f"{SITE}/open/data", "a")),
        (f"{SITE}/api/3/action/package_show?id=a", CkanAddress(SITE, "a")),
        (f"{SITE}/ckan/", CkanAddress(f"{SITE}/ckan")),
        (f"{SITE}/dataset/?q=ขยะ&page=2", CkanAddress(SITE, search_text="ขยะ")),
        (f"{SITE}/organization/nso", CkanAddress(SITE, filter='+organization:"nso"')),
    ],
)
def test_addresses_are_read_as_people_copy_them(text, expected):
    assert parse_address(text) == expected


@pytest.mark.parametrize("text", ["", "ขยะ", "a b.example", "ftp://a.example", "https://[", "u:p@a.example", "a.b:x"])
def test_other_text_is_not_an_address(text):
    assert failure_of(parse_address, text) is SubscriptionFailureCode.INVALID_ADDRESS


def test_search_fills_its_page_although_the_site_caps_rows(site):
    for number in range(12):
        site.publish(f"d{number:02}")
    site.rows_max = 2

    found, count = client(site).search("", "", start=5, rows=5)

    assert ([one.title for one in found], count) == (["d05", "d06", "d07", "d08", "d09"], 12)
    assert (found[0].publisher, found[0].modified_on) == (PUBLISHER, dt.date(2024, 3, 30))


@pytest.mark.parametrize("estimate", [None, 7, 900_000])
def test_the_datastore_is_read_whole_under_a_capped_limit(site, estimate):
    site.rows_max, site.estimated_total = 7, estimate

    assert fetch(site, url_type="datastore") == TABLE


def test_json_numbers_stay_exact_and_null_is_not_zero(site):
    result = b'{"total":1,"fields":[{"id":"a"},{"id":"b"}],"records":[{"b":null,"a":12345678901234567.10}]}'
    site.overrides["datastore_search"] = Response(200, b'{"success":true,"result":%s}' % result)

    assert fetch(site, url_type="datastore") == "a,b\r\n12345678901234567.10,\r\n"


def test_a_table_that_changes_between_pages_is_refused(site):
    site.rows_max = 7
    site.before_request = lambda: site.files.update(r=site.files["r"] + b"2570,1\r\n")

    assert failure_of(fetch, site, url_type="datastore") is SubscriptionFailureCode.INCOMPLETE


@pytest.mark.parametrize(
    ("total", "records", "expected"),
    [
        (2, [{"_id": 1}], SubscriptionFailureCode.INCOMPLETE),
        (2, [], SubscriptionFailureCode.INCOMPLETE),
        (50_001, [], SubscriptionFailureCode.OVER_LIMIT),
    ],
)
def test_repeated_missing_and_too_many_rows_are_refused(site, total, records, expected):
    site.overrides["datastore_search"] = success({"total": total, "fields": [{"id": "a"}], "records": records})

    assert failure_of(fetch, site, url_type="datastore") is expected


def test_pages_are_limited(site, monkeypatch):
    monkeypatch.setattr(ckan, "MAX_PAGES", 3)
    site.rows_max = 1

    assert failure_of(fetch, site, url_type="datastore") is SubscriptionFailureCode.OVER_LIMIT


@pytest.mark.parametrize(
    ("response", "expected"),
    [
        (error(200, "Not Found Error"), SubscriptionFailureCode.NOT_FOUND),
        (error(200, "Search Query Error"), SubscriptionFailureCode.REJECTED),
        (error(403, "Authorization Error"), SubscriptionFailureCode.NOT_PUBLIC),
        (error(404, "Not Found Error"), SubscriptionFailureCode.NOT_FOUND),
        (error(409, "Validation Error"), SubscriptionFailureCode.REJECTED),
        (error(500, "Internal Server Error"), SubscriptionFailureCode.SERVER_ERROR),
        (Response(403, HTML), SubscriptionFailureCode.NOT_PUBLIC),
        (Response(429, HTML), SubscriptionFailureCode.RATE_LIMITED),
        (Response(502, HTML), SubscriptionFailureCode.SERVER_ERROR),
        (Response(200, HTML), SubscriptionFailureCode.NOT_CKAN),
        (Response(404, HTML), SubscriptionFailureCode.NOT_CKAN),
        (Response(200, b"[" * 100_000), SubscriptionFailureCode.NOT_CKAN),
        (success([]), SubscriptionFailureCode.NOT_CKAN),
        (success({"id": "d", "state": "deleted"}), SubscriptionFailureCode.NOT_FOUND),
    ],
)
def test_each_error_has_its_cause(site, response, expected):
    site.overrides["package_show"] = response

    assert failure_of(fetch, site) is expected


@pytest.mark.parametrize(
    ("response", "expected"),
    [
        (Response(200, HTML), SubscriptionFailureCode.WEB_PAGE),
        (Response(200, b"a,b\n1,2", {"Content-Length": "99"}), SubscriptionFailureCode.TIMEOUT),
        (Response(200, b"", {"Content-Length": "5001"}), SubscriptionFailureCode.OVER_LIMIT),
        (Response(200, b"x" * 5_001, {"Content-Length": None}), SubscriptionFailureCode.OVER_LIMIT),
        (Response(302, b"", {"Location": "t.csv"}), SubscriptionFailureCode.REDIRECTS),
    ],
)
def test_a_download_is_whole_or_refused(site, monkeypatch, response, expected):
    monkeypatch.setattr(ckan, "MAX_FILE_BYTES", 5_000)
    site.overrides["t.csv"] = response

    assert failure_of(fetch, site) is expected


def test_a_silent_site_uses_up_the_time_of_all_requests(site):
    released, reader = threading.Event(), client(site, seconds=0.2)
    site.before_request = released.wait
    with pytest.raises(CatalogueFailed):
        reader.dataset("d")
    released.set()

    assert failure_of(reader.dataset, "d") is SubscriptionFailureCode.TIMEOUT


def test_long_thai_file_names_work_in_links_and_redirects(site):
    name = "จำนวนผู้ป่วยนอก " * 10 + ".csv"
    site.overrides[name] = Response(302, headers={"Location": "ฉบับ ใหม่.csv"})

    assert fetch(site, name) == TABLE
    assert site.requests[-1][0] == "ฉบับ ใหม่.csv"


def test_the_datastore_replaces_a_broken_link(site):
    site.overrides["t.csv"] = Response(404)

    assert fetch(site, datastore_active=True) == TABLE


def test_one_format_of_each_table_is_selected(site):
    names = ["ขยะ.xlsx", "ขยะ.csv", "ขยะ.pdf", "Data Dictionary.csv", "พจนานุกรมข้อมูล.xlsx", "น้ำ.csv"]
    newer = site.resource("น้ำ (Excel)", format="application/vnd.ms-excel", last_modified="2025-01-01T00:00:00")
    site.publish("d", *map(site.resource, names), newer, unit_of_measure="ตัน", unit_of_multiplier="พัน")

    dataset = client(site).dataset("d")

    assert [(one.name, one.unit) for one in dataset.tables] == [("ขยะ.csv", "พันตัน"), ("น้ำ (Excel)", "พันตัน")]
    assert [dataset.measure_name(one) for one in dataset.tables] == ["d: ขยะ", "d: น้ำ"]


def test_metadata_of_the_wrong_type_is_ignored():
    dataset = read_dataset(SITE, {"id": "a\0b", "title": {}, "organization": None, "resources": [1, {}], "extras": 3})

    assert (dataset.title, dataset.publisher, dataset.tables) == ("a b", "data.example", ())


@pytest.mark.parametrize("allowed", [LOOPBACK, LOOPBACK | {"*"}])
@pytest.mark.parametrize("way", ["catalogue", "resource", "file redirect", "API redirect"])
def test_every_address_is_checked(site, monkeypatch, way, allowed):
    """Every name resolves to loopback, and the mock opens no connection except to the stand-in."""
    connect, attempts, internal = socket.create_connection, [], "https://files.localhost"

    def only_to_site(address, timeout):
        if address != site.server_address:
            attempts.append(address)
            raise ConnectionRefusedError
        return connect(address, timeout)

    monkeypatch.setattr(socket, "create_connection", only_to_site)
    monkeypatch.setattr(http_client, "resolve_host", lambda _host, port: [("127.0.0.1", port)])
    if way == "catalogue":
        site.url = internal
    if name := {"file redirect": "t.csv", "API redirect": "package_show"}.get(way):
        site.overrides[name] = Response(302, headers={"Location": internal})
    fields = {"url": f"{internal}/t.csv"} if way == "resource" else {}

    assert failure_of(fetch, site, allowed=allowed, **fields) is SubscriptionFailureCode.ADDRESS_FORBIDDEN
    assert attempts == []


def test_editing_a_dataset_does_not_make_an_old_link_the_newest_resource():
    """CKAN's package/resource_read.html dates a resource by `last_modified`, or else by `created`."""
    link = {"name": "ขยะ", "url": f"{SITE}/a.csv", "created": "2020-01-15T03:00:00", "last_modified": None}
    upload = link | {"url": f"{SITE}/a.xlsx", "last_modified": "2026-10-01T03:00:00"}

    def tables(*resources):
        package = {"id": "d", "metadata_modified": "2026-11-15T03:00:00", "resources": list(resources)}
        return [(table.format, table.modified_on) for table in read_dataset(SITE, package).tables]

    assert tables(link, upload) == [("xlsx", dt.date(2026, 10, 1))]
    assert tables(link) == [("csv", dt.date(2020, 1, 15))]


@pytest.mark.parametrize(
    ("of_dataset", "of_resource", "unit", "candidates"),
    [
        (["บาท"], ["", "ล้าน"], "ล้านบาท", ()),
        (["บาท", "อื่นๆ", "ล้าน"], [], "ล้านบาท", ()),
        (["บาท", "อื่นๆ", "ล้านบาท"], [], "ล้านบาท", ()),
        (["บาท", "พัน"], ["บาท", "อื่นๆ", "1,000,000"], "ล้านบาท", ()),
        (["บาท", "ล้าน"], ["ล้านบาท"], "ล้านบาท", ()),
        (["บาท", "ล้าน"], ["บาท", "หน่วย"], "บาท", ()),
        (["บาท", "ล้าน"], ["", "ไม่มี"], "บาท", ()),
        (["บาท", "ล้าน"], ["", "อื่นๆ", "บาท"], "บาท", ()),
        (["บาท", "ไม่ทราบ"], [], "บาท", ()),
        (["ร้อยละ", "ร้อย"], [], "ร้อยละ", ()),
        (["บาท", "ล้าน"], ["บาท"], "", ("ล้านบาท", "บาท")),
        (["ล้านบาท", "พัน"], [], "", ("ล้านบาท", "พันล้านบาท")),
        (["ฟอง", "อื่นๆ", "โหล"], [], "", ("ฟอง (โหล)", "ฟอง")),
        (["", "ล้าน"], [], "", ("ล้าน",)),
    ],
)
def test_units_and_multipliers_are_joined_unless_they_are_ambiguous(of_dataset, of_resource, unit, candidates):
    """The fields and their choices are those of ckan_dataset.json in ckanext-thai_gdc."""
    names = ("unit_of_measure", "unit_of_multiplier", "unit_of_multiplier_other")
    resource = {f"resource_{name}": value for name, value in zip(names, of_resource, strict=False)}
    package = {"id": "d", "resources": [{"url": f"{SITE}/a.csv", **resource}]}

    (table,) = read_dataset(SITE, package | dict(zip(names, of_dataset, strict=False))).tables

    assert (table.unit, table.unit_candidates) == (unit, candidates)
