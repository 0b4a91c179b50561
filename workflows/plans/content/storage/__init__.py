"""These modules store the working copy with its change log and images, and seal it into editions."""
