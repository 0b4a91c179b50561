// Keeps unsaved text in localStorage, per user, until the server has saved it or the user signs out.

const USER_PREFIX = `writing:${document.documentElement.dataset.person}:`;

/** Store a record, or delete it if `record` is null. Return whether that succeeded. */
export function keep(id, record) {
  try {
    if (record) localStorage.setItem(USER_PREFIX + id, JSON.stringify(record));
    else localStorage.removeItem(USER_PREFIX + id);
    return true;
  } catch {
    return false; // the browser allows no storage, or it is full
  }
}

export function readUnsavedRecords() {
  try {
    const ids = Object.keys(localStorage).filter((key) => key.startsWith(USER_PREFIX));
    return ids.map((key) => ({ ...JSON.parse(localStorage.getItem(key)), id: key.slice(USER_PREFIX.length) }));
  } catch {
    return [];
  }
}
