// Lists the parts of a plan whose text is only in this browser, so the server cannot warn about it.
import { make } from "../writing/dom.js";
import { readUnsavedRecords } from "../writing/kept.js";

class UnsavedParts extends HTMLElement {
  connectedCallback() {
    this.listening = new AbortController();
    for (const type of ["storage", "pageshow"]) window.addEventListener(type, () => this.show(), { signal: this.listening.signal });
    this.show();
  }

  disconnectedCallback() {
    this.listening.abort();
  }

  show() {
    const titles = new Map(readUnsavedRecords(this.dataset.person).filter(({ to }) => to?.startsWith(`${this.dataset.plan}/`)).map(({ to, title }) => [to, title]));
    this.querySelector("ul").replaceChildren(...[...titles].map(([href, title]) => make("li", {}, make("a", { href }, title))));
    this.hidden = titles.size === 0;
  }
}

export function startUnsavedParts() {
  customElements.define("unsaved-parts", UnsavedParts);
}
