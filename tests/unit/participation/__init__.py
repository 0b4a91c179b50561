"""These unit tests cover opinions, surveys and committees."""
