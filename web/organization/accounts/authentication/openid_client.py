"""The client of OpenID Connect, by Authlib; imported only where somebody is led to a provider, for it takes a while."""

from __future__ import annotations

import ssl
from pathlib import Path
from typing import Any, Final

from authlib.integrations.flask_client import FlaskIntegration, FlaskOAuth2App, OAuthError
from authlib.integrations.requests_client import OAuth2Session
from joserfc.errors import JoseError
from requests import PreparedRequest, Response, Session
from requests.utils import DEFAULT_CA_BUNDLE_PATH
from typing_extensions import override

from web.core.config.providers import Provider
from web.core.outbound.proxies import proxy_url_for

PATIENCE: Final = 5  # seconds for each answer
REFUSES: Final = OAuthError
"""The provider says that it proves nobody."""
FAILS: Final = (OSError,)
"""The provider does not answer, or the certificates that count cannot be read."""
MISFITS: Final = (JoseError, ValueError, TypeError, KeyError, OverflowError, RuntimeError)
"""What it says is not right, or cannot be understood."""
_SIGNATURES: Final = ("RS", "PS", "ES", "Ed")  # by a key that only the provider has


class _ProxiedSession(OAuth2Session):
    """Chooses the proxy by the same rules as every other outbound request."""

    @override
    def send(self, request: PreparedRequest, **options: Any) -> Response:
        proxy = proxy_url_for(request.url or "")
        options["proxies"] = {"all": proxy} if proxy else {}
        response: Response = super().send(request, **options)
        return response

    @override
    def rebuild_proxies(self, *_arguments: object) -> dict[str, str]:
        """Leave redirects to `send`, so that a direct request never carries the proxy's password."""
        return {}


class Client(FlaskOAuth2App):
    """The client of one provider."""

    client_cls = _ProxiedSession

    @override
    def load_server_metadata(self) -> dict[str, Any]:
        """Read what the provider says of itself; tokens without its own signature are taken from nobody."""
        said: dict[str, Any] = super().load_server_metadata()
        name = "id_token_signing_alg_values_supported"
        said[name] = [each for each in said.get(name) or ["RS256"] if str(each).startswith(_SIGNATURES)]
        return said


def client_of(provider: Provider) -> Client:
    """Return a client of a provider; it reads the discovery document once."""
    return Client(
        FlaskIntegration(provider.key),
        name=provider.key,
        client_id=provider.client_id,
        client_secret=provider.client_secret,
        server_metadata_url=provider.document,
        client_kwargs={"scope": provider.scope, "code_challenge_method": "S256", "default_timeout": PATIENCE},
    )


def trusted_certificates() -> ssl.SSLContext:
    """Return the certificate authorities that the OIDC client trusts.

    Raises:
        OSError: They cannot be read.
    """
    found = Session().merge_environment_settings("", {}, None, None, None)
    named = Path(DEFAULT_CA_BUNDLE_PATH if found["verify"] is True else str(found["verify"]))
    return ssl.create_default_context(capath=named) if named.is_dir() else ssl.create_default_context(cafile=named)
