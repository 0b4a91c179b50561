"""Captures a submitted form so that a page can offer to resubmit it. Passwords and codes are never kept."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from flask import g, request, session
from werkzeug.exceptions import HTTPException

from saanphaen.web.core.http.csrf_tokens import has_stale_csrf_token, is_same_origin, is_token_of_session
from saanphaen.web.core.http.oversized_forms import RecoveredForm
from saanphaen.web.core.http.preferences import safe_local_url
from saanphaen.web.core.http.public_site import is_public_site_request
from saanphaen.web.core.text.formatting import month_names
from saanphaen.workflows.core.thai import tidy

PROOF = "proof"
"""The field for the password or code that confirms a resubmission (`web.organization.accounts.reauthentication`)."""
SENT_FROM = "proof_from"
"""The field that holds the URL of the page on which a form was first shown. The `csrf` macro writes it."""
FORM_TOKEN = "form_token"  # noqa: S105 (a field's name)
"""The field that identifies one drawing of a form (`web.core.repeated_forms`). The `csrf` macro writes it."""
TRANSIENT_FIELDS = frozenset({"csrf_token", FORM_TOKEN, PROOF, SENT_FROM})
"""The fields that are dropped when a form is kept for resubmission."""
# The forms of these blueprints handle passwords or sign-in codes, so they are never kept.
CREDENTIAL_BLUEPRINTS = frozenset(
    {
        "accounts",
        "with_provider",
        "beginning",
        "forgotten",
        "own_sessions",
        "own_password",
        "own_identities",
        "own_factor",
    }
)
# Matches a digest, a UUID or a random token.
_TOKEN = re.compile(r"(?=.*\d)(?=.*[A-Za-z])[\w=-]{24,}")
# Matches the names of fields in which a single word or number identifies a record, an option or a button.
# Examples are `project_id`, `revision` and `promise:3`.
_CODE_FIELD = re.compile(
    r"(.+[:_-])?(id|uid|kind|outcome|token|revision|version|kept|shown|attached)|promise:.+"
    r"|about|act|auth|batch|capacity|district|edition|fingerprint|mark|newest|run|secret|step|task|which"
)
# Matches the names of buttons, whose value is a code. A name that a text field also has, such as `value`, is left out.
_BUTTON = re.compile(
    r"action|add_again|add_field|again|all|allowed|apart|attach_file|back|before|changed|check|choose|close"
    r"|correct_attendance|decline|delete|do|draft_keep|drop|effects_(find|leave)|element|enter|figures_load|finish|form"
    r"|from|identity|ignore|language|like|none|of|over|page|person|play_(finding|step)|presence|preview|refresh|reissue"
    r"|remove|reopen|revoke|same|sample|scenario|search|send_again|session|shortcuts|show|slip|stay|subscribe|template"
    r"|then|unlink|usual|way|withdraw|.+:mark-all"
)
_INTERNAL_FIELD = re.compile(
    r"base|draft_base|draft_version|began|ways|once|shown|seen|seen_name|effects|check_answers|sure|sure_before|next"
    r"|back_\w+|(base|was|paste_report|version):.+"
    r"|.+:(row|chosen|pasted-at|ticked|fill|unpaste|set-all|put-together)"
)
"""Matches the names of hidden fields and buttons, which are resubmitted but were not typed by the user.

The names are listed because a request does not say which fields were hidden, and because some hidden fields carry input
from the previous page. Examples are `draft_version`, `was:title` and `items:row`.
"""
_DATE_PARTS = ("day", "month", "year", "time")
_PASSWORDS = frozenset({"password", "new_password"})


@dataclass(frozen=True, slots=True)
class SentForm:
    """The entries of a submitted form, and its file names by field. A page cannot carry the files themselves."""

    entries: Sequence[tuple[str, str]]
    files: Mapping[str, Sequence[str]]
    text_was_lost: bool = False  # whether text was lost because the form was too large

    @property
    def texts(self) -> list[str]:
        """The typed texts and dates, which the user may want to copy."""
        dates = whole_dates(dict(self.entries))
        texts = []
        listed_date_fields = set()
        for name, value in self.entries:
            if name not in dates:
                texts.append(value if looks_typed(name, value) else "")
            elif (field := name.rpartition(":")[0]) not in listed_date_fields:
                listed_date_fields.add(field)
                texts.append(dates[name])
        return [text for text in texts if text]

    def index_of_text(self, text: str) -> int | None:
        """Return the index of the entry that holds a text, judged by the closest length."""
        indexes = range(len(self.entries))
        length = len(tidy(text))
        return min(indexes, key=lambda index: abs(len(tidy(self.entries[index][1])) - length), default=None)


def whole_dates(entries: Mapping[str, str]) -> dict[str, str]:
    """Map the name of each date part to the complete date as it was typed, such as "๒๖ ธันวาคม ๖๙"."""
    # Inputs are named `v:<field key>:<part>`, so `v:day` is a field called "day" and not a date part.
    fields = [name.removesuffix(":day") for name in entries if name.endswith(":day") and name != "v:day"]
    months = {str(number): name for number, name in enumerate(month_names(), 1)} if fields else {}
    dates: dict[str, str] = {}
    for field in (candidate for candidate in fields if f"{candidate}:year" in entries):
        day, month, year, time = (entries.get(f"{field}:{part}", "").strip() for part in _DATE_PARTS)
        whole = " ".join(filter(None, (day, months.get(month, month), year, time)))
        is_fixed = f"{field}:month" not in entries  # a read-only date submits no month
        dates |= {f"{field}:{part}": "" if is_fixed else whole for part in _DATE_PARTS}
    return dates


def looks_typed(name: str, value: str) -> bool:
    """Return whether an entry looks like typed text, and not like an internal field, option code or token.

    A request does not distinguish a typed word from the code of an option. An entry in doubt counts as typed, so that
    nothing is lost.
    """
    if _INTERNAL_FIELD.fullmatch(name):
        return False
    if " " in value.strip() or not value.isascii():
        return True
    is_code = _CODE_FIELD.fullmatch(name) or _BUTTON.fullmatch(name) or _TOKEN.fullmatch(value)
    return bool(value.strip()) and not is_code


def form_source_url() -> str:
    """Return the local URL of the page that contained this request's form, or an empty string if unknown.

    The URL comes from a hidden field. The referrer is used if that field is missing or the form is too large to read.
    """
    return _local_path((None if is_oversized_form() else request.form.get(SENT_FROM)) or request.referrer)


def is_oversized_form() -> bool:
    """Return whether this request's form is too large to be read."""
    return g.get("unread_form") is not None


def record_oversized_form(recovered: RecoveredForm) -> None:
    """Record that this request's form was rejected for its size, unless it has already been parsed."""
    g.unread_form = None if "form" in request.__dict__ else recovered


def page_of_forms() -> str:
    """Return the page URL for the forms being rendered. After a POST, it is that of the submitted form."""
    if request.headers.get("HX-Request"):
        return _local_path(request.headers.get("HX-Current-URL"))
    if request.method != "POST":
        return _local_path(request.script_root + quote(request.path) + _query()) or request.script_root + "/"
    return form_source_url() if "form" in request.__dict__ else ""  # do not parse a body that was rejected unread


def _query() -> str:
    return f"?{quote(request.query_string, safe='%&=+:,/@')}" if request.query_string else ""


def _local_path(url: str | None) -> str:
    if url and url.startswith(request.host_url):
        url = url.removeprefix(request.host_url.rstrip("/"))
    return safe_local_url(url, "").partition("#")[0]


def find_sent_form() -> SentForm | None:
    """Return this request's form if it may be resubmitted, and otherwise None. No query is run.

    The CSRF token is checked here, because an error may occur before the usual check. Otherwise a form from another
    site could be given a valid token.
    """
    if request.method != "POST" or request.headers.get("HX-Request") or request.blueprint in CREDENTIAL_BLUEPRINTS:
        return None
    if is_oversized_form():
        return _from_recovered_form(g.unread_form)
    is_only_shown = is_public_site_request(request)  # the public site never resubmits, and has no session token
    if not (is_only_shown or has_stale_csrf_token() or _has_token()) or not _PASSWORDS.isdisjoint(request.form):
        return None
    files = {name: [file.filename for file in uploads if file.filename] for name, uploads in request.files.lists()}
    return SentForm(
        [(name, value) for name, value in request.form.items(multi=True) if name not in TRANSIENT_FIELDS],
        {name: names for name, names in files.items() if names},
    )


def _from_recovered_form(recovered: RecoveredForm) -> SentForm | None:
    """Return the recovered part of an oversized form. As with a stale token, it must come from this site."""
    if not is_same_origin() or any(name in _PASSWORDS for name, _value in recovered.entries):
        return None
    entries = [(name, value.replace("\0", "")) for name, value in recovered.entries if name not in TRANSIENT_FIELDS]
    return SentForm(entries, recovered.files, recovered.text_was_lost)


def _has_token() -> bool:
    if "csrf_token" not in session:  # do not read the body of a client that has never loaded a page
        return False
    try:
        return is_token_of_session(request.form.get("csrf_token"))
    except HTTPException:
        return False
