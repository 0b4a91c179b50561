"""The operator's commands for the office key, its health check, and the timestamp service."""

import datetime as dt
import io
import json
import zipfile
from contextlib import closing
from dataclasses import replace
from unittest.mock import Mock

import pytest
from asn1crypto import tsp
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    NoEncryption,
    PrivateFormat,
    pkcs7,
    pkcs12,
)
from pyhanko.pdf_utils.reader import PdfFileReader

from saanphaen.engine import SystemClock
from saanphaen.web.cli import demo
from saanphaen.web.cli.doctor.office_key import office_key
from saanphaen.web.core.config.settings import Settings, SettingsError, read_variables
from saanphaen.web.core.outbound import timestamps
from saanphaen.web.core.outbound.http_client import HttpResponse, NotReached
from saanphaen.web.organization.accounts.account_log import operator_name
from saanphaen.web.plans.seals import office_seal
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.seals import pades
from saanphaen.workflows.plans.seals.errors import KeyRefused
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from saanphaen.workflows.plans.seals.register import format_fingerprint
from tests.support.command import Command
from tests.support.plans.seal_checks import timestamper
from tests.web.plans.seals.conftest import STATEMENT


@pytest.fixture
def command(sqlite_url, tmp_path):
    return Command(sqlite_url, tmp_path)


@pytest.fixture
def seal(sqlite_url, tmp_path):
    with closing(open_engine(sqlite_url)) as engine:
        yield office_seal.office_seal(engine, Settings(data_dir=tmp_path))


@pytest.fixture(scope="module")
def issued_key():
    authority = OfficeKey.generate("Authority", SystemClock().now())
    private_key = rsa.generate_private_key(65537, 2048)
    builder = x509.CertificateBuilder(
        authority.certificate.subject, x509.Name.from_rfc4514_string("CN=Nan"), private_key.public_key(), 1
    )
    builder = builder.not_valid_before(authority.certificate.not_valid_before_utc)
    builder = builder.not_valid_after(authority.certificate.not_valid_after_utc)
    return OfficeKey(private_key, builder.sign(authority.private_key, hashes.SHA256()), [authority.certificate])


def health(seal, days=0):
    with seal.engine.reading() as read:
        finding = office_key(read.session, read.now + dt.timedelta(days), Settings(office_key=seal.key_file))
    return finding.status, finding.facts["state"]


def verify(command, path):
    result = command("documents", "verify", str(path), "--json")
    report = json.loads(result.stdout)
    assert result.exit_code == (0 if report["valid"] else 1)
    return report


@pytest.mark.both_databases
def test_a_key_is_created_rotated_and_withdrawn(database_url, tmp_path, plain_pdf):
    command = Command(database_url, tmp_path)
    path = tmp_path / "letter.pdf"
    with closing(open_engine(database_url)) as engine:
        seal = office_seal.office_seal(engine, Settings(data_dir=tmp_path))
        assert health(seal) == ("warning", "missing")
        assert command("documents", "key", "create").exit_code == 0
        assert "--replace" in command("documents", "key", "create").stderr
        assert [health(seal, days) for days in (0, 3600, 3700)] == [
            ("good", "active"),
            ("warning", "active"),
            ("warning", "expired"),
        ]
        path.write_bytes(seal.sealer().seal(plain_pdf, STATEMENT))

        command("documents", "key", "create", "--replace", "--name", "สำนักงานจังหวัดนครศรีธรรมราช")
        report = verify(command, path)
        assert (report["valid"], report["signer"], report["edition"]) == (True, STATEMENT.signer, 2)
        assert report["key"]["state"] == "replaced"

        for row in json.loads(command("documents", "key", "list", "--json").stdout):
            assert command("documents", "key", "withdraw", row["fingerprint"], "--yes").exit_code == 0
        assert verify(command, path)["code"] == "seal_key_withdrawn"
        assert (seal.sealer(), health(seal)) == (None, ("warning", "withdrawn"))
        seal.key_file.write_text("damaged")
        assert (seal.sealer(), health(seal)) == (None, ("warning", "unreadable"))


def test_an_authoritys_certificate_is_imported(command, seal, issued_key, tmp_path, plain_pdf):
    path = tmp_path / "letter.pdf"
    path.write_bytes(pades.sign(plain_pdf, STATEMENT, issued_key, SystemClock().now()))
    assert verify(command, path)["signer"] is None
    bundle = pkcs12.serialize_key_and_certificates(
        b"Nan", issued_key.private_key, issued_key.certificate, issued_key.issuers, BestAvailableEncryption(b"secret")
    )
    (tmp_path / "office.p12").write_bytes(bundle)
    arguments = ("documents", "key", "import", str(tmp_path / "office.p12"), "--ask-password")

    assert command(*arguments, input="wrong\n").exit_code == 1
    assert seal.sealer() is None
    assert command(*arguments, input="secret\n").exit_code == 0

    assert seal.sealer().key.issuers == issued_key.issuers
    sealed = seal.sealer().seal(plain_pdf, STATEMENT)
    path.write_bytes(sealed + b"\n")
    result = command("documents", "verify", str(path), "--sealed-copy", str(tmp_path / "copy.pdf"))
    assert (result.exit_code, (tmp_path / "copy.pdf").read_bytes()) == (0, sealed)
    assert issued_key.fingerprint in result.stdout


@pytest.fixture(scope="module")
def key_files(issued_key):
    """The files as RFC 7468 (PEM), RFC 2585 (.cer), RFC 5958 (keys), RFC 2315 (.p7b) and RFC 7292 (.p12) define them."""
    key, certificate, issuers = issued_key.private_key, issued_key.certificate, issued_key.issuers
    password = BestAvailableEncryption(b"secret")
    other_key = OfficeKey.generate("Other", SystemClock().now()).private_key
    expired = x509.CertificateBuilder(certificate.issuer, certificate.subject, key.public_key(), 2)
    expired = expired.not_valid_before(certificate.not_valid_before_utc).not_valid_after(
        certificate.not_valid_before_utc
    )
    return {
        "office.p12": pkcs12.serialize_key_and_certificates(b"Nan", key, certificate, None, password),
        "key.pem": key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, password),
        "key.der": key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, password),
        "open.der": key.private_bytes(Encoding.DER, PrivateFormat.TraditionalOpenSSL, NoEncryption()),
        "other.pem": other_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()),
        "office.cer": certificate.public_bytes(Encoding.DER),
        "expired.cer": expired.sign(other_key, hashes.SHA256()).public_bytes(Encoding.DER),
        "issuer.cer": issuers[0].public_bytes(Encoding.DER),
        "issuer.p12": pkcs12.serialize_key_and_certificates(None, None, None, issuers, NoEncryption()),
        "chain.pem": b"".join(b"Comment\r\n" + entry.public_bytes(Encoding.PEM) for entry in (*issuers, certificate)),
        "chain.p7b": pkcs7.serialize_certificates([certificate, *issuers], Encoding.DER),
        "chain.p7c": pkcs7.serialize_certificates(issuers, Encoding.PEM),
        "cut.pem": certificate.public_bytes(Encoding.PEM) + issuers[0].public_bytes(Encoding.PEM)[:-99],
        "empty.cer": b"",
    }


@pytest.mark.parametrize(
    "names",
    [
        "office.p12 issuer.cer",
        "chain.pem office.p12 issuer.cer",
        "key.pem expired.cer office.cer issuer.p12",
        "chain.p7b key.der",
        "open.der office.p12 chain.p7c",
    ],
)
def test_a_key_and_its_chain_load_in_any_mix_of_formats(issued_key, key_files, names):
    key = OfficeKey.from_files({name: key_files[name] for name in names.split()}, b"secret")

    assert (key.certificate, key.issuers) == (issued_key.certificate, issued_key.issuers)


@pytest.mark.parametrize(
    ("names", "message"),
    [
        ("office.p12 cut.pem", "in cut.pem"),
        ("empty.cer office.p12", "in empty.cer"),
        ("office.p12 other.pem", "found several"),
        ("chain.pem", "only certificates"),
        ("other.pem chain.pem", "belongs to the private key"),
    ],
)
def test_unusable_key_files_are_refused_with_the_cause(key_files, names, message):
    with pytest.raises(KeyRefused, match=message):
        OfficeKey.from_files({name: key_files[name] for name in names.split()}, b"secret")


@pytest.mark.parametrize(("password", "cause"), [(b"wrong", "the password is wrong"), (None, "it needs a password")])
def test_a_locked_key_file_is_refused_with_the_password_as_the_first_cause(key_files, password, cause):
    with pytest.raises(KeyRefused, match=f"Either {cause}"):
        OfficeKey.from_files({"office.p12": key_files["office.p12"]}, password)


def test_an_import_names_the_stored_issuers(command, key_files, tmp_path):
    paths = [tmp_path / name for name in ("open.der", "office.cer", "issuer.cer")]
    for path in paths:
        path.write_bytes(key_files[path.name])
    arguments = ("documents", "key", "import", "--replace", *map(str, paths))

    assert "The issuer's certificate is missing" in command(*arguments[:-1]).stdout
    assert "Stored issuer: Authority" in command(*arguments).stdout


@pytest.mark.usefixtures("product")
def test_a_backup_leaves_out_the_key(command, seal, tmp_path):
    seal.create()
    secret_line = seal.key_file.read_bytes().splitlines()[1]

    assert command("backup", str(tmp_path / "backup.zip")).exit_code == 0

    with zipfile.ZipFile(tmp_path / "backup.zip") as backup:
        assert [name for name in backup.namelist() if secret_line in backup.read(name)] == []


@pytest.mark.parametrize("is_reachable", [True, False])
def test_a_timestamp_is_added_if_the_service_gives_one(seal, plain_pdf, monkeypatch, is_reachable):
    def post(_url, query, _headers, **_options):
        if not is_reachable:
            raise NotReached
        return HttpResponse(200, timestamper().request_tsa_response(tsp.TimeStampReq.load(query)).dump())

    monkeypatch.setattr(timestamps, "post", post)
    seal.create()
    settings = Settings(office_key=seal.key_file, timestamp_url="https://timestamps.invalid")

    pdf = office_seal.office_seal(seal.engine, settings).sealer().seal(plain_pdf, STATEMENT)

    (signature,) = PdfFileReader(io.BytesIO(pdf)).embedded_signatures
    assert bool(signature.signer_info["unsigned_attrs"]) == is_reachable
    assert next(pades.signatures_in(pdf)).is_intact


@pytest.mark.parametrize(
    ("credentials", "header"),
    [
        ("Aladdin:open%20sesame@", "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ=="),
        ("test:123£@", "Basic dGVzdDoxMjPCow=="),
        ("", None),
    ],
)
def test_the_timestamp_service_gets_its_password(monkeypatch, credentials, header):
    """`TSAClient.java` in ETDA/PDFTimestamping sends Basic credentials at once. The examples are those of RFC 7617."""
    monkeypatch.setattr(timestamps, "post", post := Mock(return_value=HttpResponse(401, b"")))
    values = read_variables({"SAANPHAEN_TIMESTAMP_URL": f"https://{credentials}timestamps.invalid:8443/tsa?policy=1"})

    with pytest.raises(PermissionError):
        office_seal.office_seal(None, Settings(**values)).timestamps(b"query")

    url, _query, headers = post.call_args.args
    assert (url, headers.get("Authorization")) == ("https://timestamps.invalid:8443/tsa?policy=1", header)


@pytest.mark.parametrize("url", ["http://me:sesame@timestamps.invalid", "https://me:sesame/@timestamps.invalid"])
def test_a_refused_timestamp_url_does_not_reveal_its_password(url):
    with pytest.raises(SettingsError, match="https://") as refused:
        read_variables({"SAANPHAEN_TIMESTAMP_URL": url})

    assert "sesame" not in str(refused.value)


def test_the_demo_keeps_a_key_of_its_own(sqlite_url, tmp_path):
    settings = Settings(database_url=sqlite_url, data_dir=tmp_path, demo=True, office_key=tmp_path / "real.pem")

    demo._ensure_office_key(settings)
    fingerprint = OfficeKey.read(settings.office_key_file).fingerprint
    demo._ensure_office_key(settings)

    assert OfficeKey.read(settings.office_key_file).fingerprint == fingerprint
    assert not settings.office_key.exists()


def test_an_issued_file_has_no_signer(command, seal, tmp_path, plain_pdf):
    seal.create()
    path = tmp_path / "offers.pdf"
    path.write_bytes(seal.sealer().seal(plain_pdf, replace(STATEMENT, is_signed=False)))

    report = verify(command, path)

    assert (report["signer"], report["signed_at"], report["issuer"]) == (None, None, STATEMENT.signer)


def test_auditors_see_the_operators_key_changes(product, command, seal):
    command("documents", "key", "create")
    fingerprint = OfficeKey.read(seal.key_file).fingerprint
    command("documents", "key", "withdraw", fingerprint, "--yes")
    auditor = product.browser("demo-th-auditor")
    auditor.post("/preferences/language", {"language": "en"})

    page = auditor.get("/audit/authority?act=seal_certificate").text

    for text in ("Office key installed", "Key withdrawn", format_fingerprint(fingerprint), operator_name()):
        assert text in page


def test_a_rotation_that_the_database_refuses_keeps_the_old_key(sqlite_url, tmp_path):
    command = Command(sqlite_url, tmp_path)
    command("documents", "key", "create")
    key_file = Settings(data_dir=tmp_path).office_key_file
    old_key = key_file.read_bytes()
    with closing(open_engine(sqlite_url)) as engine, engine.unit_of_work() as uow:
        uow.session.connection().exec_driver_sql("DROP TABLE seal_key_change")

    assert command("documents", "key", "create", "--replace").exit_code != 0
    assert key_file.read_bytes() == old_key
