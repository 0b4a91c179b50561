"""The register of opinions on a draft plan, from their submission to the publication of their answers."""
