"""The wording of notifications, and the rendering of emails and digests."""
