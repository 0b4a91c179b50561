"""The OAuth 2.0 client credentials grant (RFC 6749, section 4.4)."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import Blueprint, Response, request

from saanphaen.web.api.common.authentication import access_token, authenticate, public
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.core.composition import composition
from saanphaen.workflows.administration.service_accounts.authentication import hash_service_token

LIFETIME: Final = dt.timedelta(hours=1)
blueprint = Blueprint("oauth", __name__)


@blueprint.post("/oauth/token")
@public
def token() -> dict[str, object]:
    """Exchange an account's token, sent as the client secret, for an access token with the same scopes."""
    grant = request.form.get("grant_type")
    if grant != "client_credentials":
        code = "unsupported_grant_type" if grant else "invalid_request"
        raise ApiProblem(400, code, "Send a form with grant_type=client_credentials, client_id and client_secret.")
    basic = request.authorization if request.headers.get("Authorization", "").isascii() else None
    basic_password = basic.password if basic else ""
    account = authenticate(hash_service_token(request.form.get("client_secret") or basic_password or ""))
    now = composition().engine.clock.now()
    lifetime = min(LIFETIME, account.expires_at - now)
    return {
        "access_token": access_token(now + lifetime),
        "token_type": "Bearer",
        "expires_in": int(lifetime.total_seconds()),
        "scope": " ".join(sorted(account.scopes)),
    }


@blueprint.errorhandler(ApiProblem)
def refuse(problem: ApiProblem) -> Response:
    """Add the member `error`, which OAuth clients read."""
    return problem.response(error="invalid_client" if problem.code == "invalid_token" else problem.code)
