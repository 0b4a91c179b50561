"""The OpenID Connect client, based on Authlib. Importing it is slow, so it is imported only when needed."""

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

from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.outbound.proxies import proxy_url_for

TIMEOUT_SECONDS: Final = 5  # for each response
REFUSAL_ERROR: Final = OAuthError
"""The provider reports that it has not authenticated the user."""
CONNECTION_ERRORS: Final = (OSError,)
"""The provider does not respond, or the trusted certificates cannot be read."""
INVALID_RESPONSE_ERRORS: Final = (JoseError, ValueError, TypeError, KeyError, OverflowError, RuntimeError)
"""The provider's response is invalid or cannot be parsed."""
_ASYMMETRIC_ALGORITHMS: Final = ("RS", "PS", "ES", "Ed")  # Only the provider has the signing key.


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
        """Load the discovery document, and accept only tokens that are signed with the provider's private key."""
        metadata: dict[str, Any] = super().load_server_metadata()
        name = "id_token_signing_alg_values_supported"
        metadata[name] = [
            algorithm
            for algorithm in metadata.get(name) or ["RS256"]
            if str(algorithm).startswith(_ASYMMETRIC_ALGORITHMS)
        ]
        return metadata


def client_of(provider: Provider) -> Client:
    """Return a client for a provider. The client reads the discovery document only once."""
    return Client(
        FlaskIntegration(provider.key),
        name=provider.key,
        client_id=provider.client_id,
        client_secret=provider.client_secret,
        server_metadata_url=provider.document,
        client_kwargs={"scope": provider.scope, "code_challenge_method": "S256", "default_timeout": TIMEOUT_SECONDS},
    )


def trusted_certificates() -> ssl.SSLContext:
    """Return the certificate authorities that the OIDC client trusts.

    Raises:
        OSError: The certificates cannot be read.
    """
    environment = Session().merge_environment_settings("", {}, None, None, None)
    path = Path(DEFAULT_CA_BUNDLE_PATH if environment["verify"] is True else str(environment["verify"]))
    return ssl.create_default_context(capath=path) if path.is_dir() else ssl.create_default_context(cafile=path)
