"""The picker and previews of live blocks, and the actions that draft chapters."""
