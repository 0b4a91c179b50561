"""What every page stands on: who is signed in, who may open what, errors, forms, headers, the frame."""
