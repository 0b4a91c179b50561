"""Two administrators register and withdraw another office's certificate."""

import datetime as dt
import io

from cryptography.hazmat.primitives.serialization import Encoding
from lxml import html

from saanphaen.engine import Actor
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from saanphaen.workflows.plans.seals.register import default_name, format_fingerprint
from tests.support.plans.seals import give_key
from tests.web.plans.seals.conftest import NOW

ADMIN = "demo-th-system-admin"


def register(browser, body, fingerprint):
    fields = {"unit": "TH-55", "fingerprint": fingerprint, "certificate": (io.BytesIO(body), "nan.cer")}
    return browser.post("/seals", fields)


def approve(product, response):
    with product.engine.unit_of_work(Actor("demo-th-second-admin")) as uow:
        changes.approve(uow, int(response.location.rpartition("/")[2]))


def test_a_certificate_counts_from_its_approval_until_its_withdrawal(product, sealed_with):
    admin = product.browser(ADMIN)
    key = OfficeKey.generate(default_name("TH-55"), NOW)
    certificate = key.certificate.public_bytes(Encoding.DER)
    pdf = sealed_with(key)

    def verdict():
        page = admin.post("/check", {"file": (io.BytesIO(pdf), "plan.pdf")})
        return html.fromstring(page.text).xpath("string(//@data-seal)")

    mistyped = register(admin, certificate, "1234")
    assert mistyped.status_code == 422
    (form,) = html.fromstring(mistyped.text).xpath("//form[@action='/seals']")
    assert "TH-55 Nan" in mistyped.text
    for_phrae = admin.post("/seals", dict(form.form_values()) | {"fingerprint": key.fingerprint, "unit": "TH-54"})
    assert "ระบุชื่อจังหวัดหรือกลุ่มจังหวัดอื่น" in for_phrae.text
    assert verdict() == "seal_key_unknown"
    requested = admin.post("/seals", dict(form.form_values()) | {"fingerprint": format_fingerprint(key.fingerprint)})
    assert format_fingerprint(key.fingerprint) in admin.get(requested.location).text
    assert verdict() == "seal_key_awaits_approval"
    approve(product, requested)
    assert verdict() == "valid"
    assert register(admin, certificate, key.fingerprint).status_code == 422

    approve(product, admin.post("/seals/withdraw", {"registration": f"TH-55:{key.fingerprint}", "reason": "รั่วไหล"}))
    assert verdict() == "seal_key_withdrawn"
    assert 'data-key-state="withdrawn"' in admin.get("/seals").text


def test_the_page_offers_our_certificate_and_refuses_unusable_ones(product):
    admin = product.browser(ADMIN)
    assert "format=pem" not in admin.get("/seals").text
    own = give_key(product)
    expired = OfficeKey.generate("Nan", NOW - dt.timedelta(days=9), dt.timedelta(days=1))

    assert format_fingerprint(own.fingerprint) in admin.get("/seals").text
    assert "facts told" in admin.get("/seals").text
    assert admin.get("/seals?format=pem").data == own.certificate.public_bytes(Encoding.PEM)
    for key in (own, expired):
        assert register(admin, key.certificate.public_bytes(Encoding.PEM), key.fingerprint).status_code == 422
    assert register(admin, b"no certificate", "1234").status_code == 422
