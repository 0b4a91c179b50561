"""Chooses the hash with which tokens are signed."""

from __future__ import annotations

import hashlib
from typing import Final

SIGN_WITH_SHA_256: Final = {"digest_method": hashlib.sha256}
"""The `signer_kwargs` of every serializer from itsdangerous, whose default is SHA-1."""
