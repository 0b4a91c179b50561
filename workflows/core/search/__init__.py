"""The search index that all areas share.

To make records searchable, add a `SearchSource`, which applies the permissions, to `search` in the area's web
declaration. A long list also needs an `IndexSource` under `search_index` in its domain declaration, and a migration
with triggers that queue changed rows. In tests, run `install.search_indexer` before searching. To offer a page outside
the navigation, add a `Subpage`.
"""
