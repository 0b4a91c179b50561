// <record-search> is a WAI-ARIA combobox that searches by name, position or office. It enhances the
// no-script markup: a text field, a search button and radio buttons. As a custom element, it also works in
// fragments that load later.

const DEBOUNCE_MS = 150; // ms after the last letter

class RecordSearch extends HTMLElement {
  #input;
  #code; // the hidden field with the selected record's code
  #list;
  #about; // the description of the selected record
  #said; // the result count, announced to screen readers
  #button;
  #found = [];
  #active = -1;
  #wanted = false;
  #asked; // the AbortController of the latest search
  #pause;

  connectedCallback() {
    if (this.#input) return; // already set up; the element was moved
    this.#input = this.querySelector("input");
    this.#button = this.querySelector("button");
    const hits = this.querySelector("fieldset");
    const radios = [...this.querySelectorAll("input[type=radio]")].filter((radio) => radio.value);
    this.#found = radios.map((radio) => {
      const [label, explain] = radio.labels[0].children;
      return { code: radio.value, label: label.textContent, explain: explain.textContent };
    });
    const picked = radios.find((radio) => radio.checked)?.value ?? "";
    hits?.remove();
    Object.assign(this.#button, { hidden: true, type: "button" }); // else Enter in any field would press it, unseen
    this.#build();
    this.#pick(this.#found.find((record) => record.code === picked), { quiet: true });

    this.#input.addEventListener("input", () => this.#typed());
    this.#input.addEventListener("keydown", (event) => this.#pressed(event));
    this.#input.addEventListener("focus", () => this.#arrived());
    this.#input.addEventListener("click", () => this.#open());
    this.#input.addEventListener("blur", () => this.#close());
    this.#list.addEventListener("pointerdown", (event) => event.preventDefault()); // the field keeps the focus
    this.#list.addEventListener("click", (event) => {
      const option = event.target.closest("[role=option]");
      if (option) this.#pick(this.#found[[...this.#list.children].indexOf(option)]);
    });
  }

  #build() {
    const { id } = this.#input;
    this.#code = Object.assign(document.createElement("input"), { type: "hidden", name: this.dataset.name, value: "" });
    this.#list = Object.assign(document.createElement("ul"), { id: `${id}-list`, className: "search-list", hidden: true });
    this.#list.setAttribute("role", "listbox");
    this.#list.setAttribute("aria-label", this.dataset.list);
    this.#about = Object.assign(document.createElement("p"), { id: `${id}-about`, className: "search-about", hidden: true });
    this.#said = Object.assign(document.createElement("p"), { className: "search-said", hidden: true });
    const liveRegion = Object.assign(document.createElement("div"), { className: "search-heard" });
    liveRegion.setAttribute("aria-live", "polite");
    liveRegion.append(this.#said);
    this.append(this.#code, this.#list, liveRegion, this.#about);
    const roles = { role: "combobox", "aria-autocomplete": "list", "aria-controls": this.#list.id, "aria-expanded": "false" };
    for (const [name, value] of Object.entries(roles)) this.#input.setAttribute(name, value);
    const described = [this.#input.getAttribute("aria-describedby"), this.#about.id].filter(Boolean).join(" ");
    this.#input.setAttribute("aria-describedby", described);
  }

  // On first focus, fetches suggestions if the page came without any.
  #arrived() {
    this.#input.select();
    if (!this.#input.value && !this.#found.length && !this.#asked) this.#search({ open: false });
  }

  #typed() {
    this.#forget();
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => this.#search(), DEBOUNCE_MS);
  }

  async #search({ open = true } = {}) {
    this.#asked?.abort();
    this.#asked = new AbortController();
    const { signal } = this.#asked;
    const body = new URLSearchParams({ among: this.dataset.among, text: this.#input.value });
    const headers = { "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    try {
      const response = await fetch(this.dataset.url, { method: "POST", body, headers, signal, redirect: "error" });
      if (!response.ok) throw new Error(response.statusText);
      const { found: records, said: summary } = await response.json();
      this.#found = records;
      this.#say(summary);
      if ((open || this.#wanted) && document.activeElement === this.#input) this.#open();
    } catch {
      if (signal.aborted) return;
      this.#found = [];
      this.#close();
      this.#say(this.dataset.failed);
      Object.assign(this.#button, { hidden: false, type: "submit" }); // fall back to submitting the form
    }
  }

  #open() {
    this.#wanted = this.#found.length === 0; // open the list when results arrive
    const options = this.#found.map((record, index) => {
      const option = Object.assign(document.createElement("li"), { id: `${this.#list.id}-${index}` });
      option.setAttribute("role", "option");
      option.setAttribute("aria-selected", "false");
      const label = Object.assign(document.createElement("span"), { textContent: record.label });
      const explain = Object.assign(document.createElement("small"), { textContent: record.explain });
      option.append(label, " ", explain);
      return option;
    });
    this.#list.replaceChildren(...options);
    this.#list.hidden = options.length === 0;
    this.#input.setAttribute("aria-expanded", String(options.length > 0));
    this.#go(-1);
  }

  #close() {
    this.#wanted = false;
    this.#list.hidden = true;
    this.#input.setAttribute("aria-expanded", "false");
    this.#go(-1);
  }

  #go(index) {
    this.#list.children[this.#active]?.setAttribute("aria-selected", "false");
    this.#active = index;
    const option = this.#list.children[index];
    option?.setAttribute("aria-selected", "true");
    option?.scrollIntoView({ block: "nearest" });
    if (option) this.#input.setAttribute("aria-activedescendant", option.id);
    else this.#input.removeAttribute("aria-activedescendant");
  }

  #pressed(event) {
    const last = this.#list.children.length - 1;
    const open = !this.#list.hidden;
    if (event.isComposing) return;
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      const down = event.key === "ArrowDown";
      if (!open) this.#open();
      else if (down) this.#go(this.#active === last ? 0 : this.#active + 1);
      else this.#go(this.#active <= 0 ? last : this.#active - 1);
    } else if (event.key === "Enter" && open) {
      event.preventDefault(); // picks; the next one sends the form
      if (this.#active < 0) this.#go(0);
      else this.#pick(this.#found[this.#active]);
    } else if (event.key === "Escape" && open) {
      event.preventDefault(); // keep an enclosing dialog open
      event.stopPropagation();
      this.#close();
    }
  }

  #pick(record, { quiet = false } = {}) {
    if (!record) return;
    this.#input.value = record.label;
    this.#code.value = record.code;
    this.#about.textContent = record.explain;
    this.#about.hidden = !record.explain;
    this.#say("");
    this.#close();
    if (!quiet) this.#code.dispatchEvent(new Event("change", { bubbles: true }));
  }

  #forget() {
    this.#code.value = "";
    this.#about.hidden = true;
    this.#about.textContent = "";
  }

  #say(message) {
    this.#said.textContent = message;
    this.#said.hidden = !message;
  }
}

export function startRecordSearch() {
  customElements.define("record-search", RecordSearch);
}
