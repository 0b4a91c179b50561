"""A key replacement covers everything that the source encrypts and stores."""

import ast
from pathlib import Path

from saanphaen.web.administration.privacy.inventory import INVENTORY
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind
from saanphaen.web.cli.keys.encrypted_columns import ENCRYPTED_COLUMNS

ROOT = Path(__file__).parents[2]
COLUMNS = {column.name for column in ENCRYPTED_COLUMNS}
ADVICE = "If the value is encrypted and stored, add its column to ENCRYPTED_COLUMNS. Then list it in this test."
# Where each call of `seal` puts its result, by file and in order. None means that no stored value needs the key.
DESTINATIONS = {
    "web/core/forms/people_picker.py": [None, None, None],  # form fields
    "web/core/http/post_redirect_get.py": [None],  # encrypted with the browser's token
    "web/core/repeated_forms/records.py": [None],  # encrypted with the form's token
    "web/notifications/channel_settings.py": ["note_address.secret", "note_address.secret"],
    "web/organization/accounts/credentials/subject_hashes.py": ["web_subject_key.sealed"],
    "web/organization/accounts/invites/link_emails.py": ["note_delivery.enclosed"],
    "web/organization/accounts/my_account/two_factor.py": ["web_second_factor.sealed", None],  # the second is a field
    "web/public/worker.py": ["opinion_contact.sealed"],
}
# Secret columns that hold a hash, or a value that is encrypted with a token and expires soon.
NEED_NO_KEY = {
    "note_address": "lookup",
    "opinion_contact": "mailbox",  # The replacement hashes it again.
    "org_person": "name_order",
    "service_account": "token_hash",
    "web_account": "password_hash address_mark",
    "web_kept_page": "sealed",
    "web_one_time_link": "token_hash",
    "web_received_form": "sender form content answer place",
    "web_recovery_code": "handle code_hash",
    "web_session": "token_hash authority",
}


def count_seal_calls(source):
    calls = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call))
    seal_calls = (call for call in calls if getattr(call.func, "attr", "") == "seal")
    return sum(any(keyword.arg == "purpose" for keyword in call.keywords) for call in seal_calls)


def test_every_encryption_in_the_source_has_a_known_destination():
    files = (file for package in ("web", "workflows") for file in (ROOT / package).rglob("*.py"))
    sources = {file.relative_to(ROOT).as_posix(): file.read_text("utf-8") for file in files}
    del sources["web/cli/keys/replacement.py"]
    counts = {name: count for name, text in sources.items() if ".seal(" in text and (count := count_seal_calls(text))}

    assert counts == {name: len(columns) for name, columns in DESTINATIONS.items()}, ADVICE
    assert {column for columns in DESTINATIONS.values() for column in columns if column} == COLUMNS


def test_every_secret_column_is_encrypted_again_or_needs_no_key():
    secret = {f"{entry.table}.{name}" for entry in INVENTORY for name in entry.columns_of_kind(ColumnKind.SECRET)}
    exempt = {f"{table}.{name}" for table, names in NEED_NO_KEY.items() for name in names.split()}

    assert secret - exempt - COLUMNS == set(), ADVICE
