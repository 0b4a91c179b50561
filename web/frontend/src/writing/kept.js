// What the server does not have yet stays in this browser, under the name of who typed it, until it has.

const MINE = `writing:${document.documentElement.dataset.person}:`;

/** Keep a record, or forget it; tells whether the browser could. */
export function keep(id, record) {
  try {
    if (record) localStorage.setItem(MINE + id, JSON.stringify(record));
    else localStorage.removeItem(MINE + id);
    return true;
  } catch {
    return false; // the browser allows no storage, or it is full
  }
}

export function allKept() {
  try {
    const ids = Object.keys(localStorage).filter((key) => key.startsWith(MINE));
    return ids.map((key) => ({ ...JSON.parse(localStorage.getItem(key)), id: key.slice(MINE.length) }));
  } catch {
    return [];
  }
}
