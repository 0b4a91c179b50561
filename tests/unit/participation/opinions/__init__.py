"""The register of opinions, on both databases."""
