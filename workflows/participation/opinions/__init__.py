"""The register of opinions on a draft: from their arrival to their published answers."""
