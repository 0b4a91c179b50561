"""The editors of a draft: the canvas here; the list of steps, forms and decisions in folders of their own."""
