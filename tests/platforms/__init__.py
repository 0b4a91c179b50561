"""Checks on other platforms than the one of continuous integration. `make test-platforms` runs them.

The browser tests leave screenshots in `build/platforms/`. The drills run the manual's commands as they are printed,
with a PostgreSQL cluster of their own. In a minimal Debian 13, an ordinary user clones the last commit and runs `make
run` and `make test`. Python 3.12 and 3.14 are taken from the `PATH`, or else from conda-forge with `micromamba`.

- `PART=test_image.py` selects one file.
- `STORAGE_DRIVER=vfs` works where the kernel allows no overlay mounts.
- `TEST_DEBIAN_ROOT` names a folder that keeps the Debian between runs.
- `TEST_FIREFOX` adds other Firefox programs, separated by colons. For the oldest supported one, install Debian's
  `libdbus-glib-1-2` and run `micromamba create -y -p build/firefox -c conda-forge firefox=115`.
"""
