"""What stands inside a plan: its objects, their working copy, and the file in which an edition seals them."""
