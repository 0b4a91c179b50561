"""Writes the software bill of materials: `python -m saanphaen.web.release.sbom FILE`.

The file lists all shipped packages with their hashes and licences, in CycloneDX 1.6 format.
"""

from __future__ import annotations

import base64
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from cyclonedx.contrib.license.factories import LicenseFactory
from cyclonedx.model import HashAlgorithm, HashType
from cyclonedx.model.bom import Bom
from cyclonedx.model.component import Component, ComponentType
from cyclonedx.output.json import JsonV1Dot6
from packageurl import PackageURL

from saanphaen.web.release.licences import LicensedPackage, front_end_licences, python_licences
from saanphaen.web.release.parts import PRODUCT

_FILE: Final = "sbom.cdx.json"
_licences = LicenseFactory()


def build_bom(version: str) -> Bom:
    """Return the bill of materials with every package that this version ships or bundles."""
    bom = Bom()
    product = Component(name=PRODUCT, version=version, type=ComponentType.APPLICATION, bom_ref=PRODUCT)
    product.licenses.add(_licences.make_from_string("Apache-2.0"))
    bom.metadata.component = product
    for ecosystem, packages in (("pypi", python_licences()), ("npm", front_end_licences())):
        for package in packages:
            if package.locked.shipped:
                bom.components.add(_component(ecosystem, package))
    bom.register_dependency(product, bom.components)
    return bom


def write(version: str, path: Path) -> int:
    """Write the bill of materials to a file, and return the number of packages in it."""
    bom = build_bom(version)
    path.write_text(JsonV1Dot6(bom).output_as_string(indent=2) + "\n", "utf-8")
    return len(bom.components)


def _component(ecosystem: str, package: LicensedPackage) -> Component:
    group, _, name = package.locked.name.rpartition("/")
    purl = PackageURL(ecosystem, group or None, name, package.locked.version)
    component = Component(
        name=name, group=group or None, version=package.locked.version, purl=purl, bom_ref=purl.to_string()
    )
    component.licenses.add(_licences.make_from_string(package.licence))
    if ecosystem == "npm":  # an npm package has one archive, but a Python package can have one per platform
        for digest in package.locked.hashes:
            algorithm, _, encoded = digest.partition("-")
            hash_algorithm = {"sha512": HashAlgorithm.SHA_512, "sha1": HashAlgorithm.SHA_1}[algorithm]
            component.hashes.add(HashType(alg=hash_algorithm, content=base64.b64decode(encoded).hex()))
    return component


def main(arguments: Sequence[str]) -> int:
    """Write the file and print a summary."""
    from importlib import metadata

    path = Path(arguments[0] if arguments else _FILE)
    count = write(metadata.version(PRODUCT), path)
    sys.stdout.write(f"{count} parts in {path}\n")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
