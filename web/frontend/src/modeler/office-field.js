// A panel field that searches the offices of all provinces by name.
import { useRef, useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";

const DEBOUNCE_MS = 150; // ms after the last letter
const NO_RESULTS = { found: [], said: "" };

export function OfficeSearch({ id, label, about, setValue, translate, url, among }) {
  const [hits, setHits] = useState(NO_RESULTS);
  const input = useRef();
  const name = `bio-properties-panel-${id}`;
  const search = async (text) => {
    const headers = { "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    const response = await fetch(url, { method: "POST", body: new URLSearchParams({ among, text }), headers, redirect: "error" });
    if (!response.ok) throw new Error(response.statusText);
    return response.json();
  };
  const onInput = ({ target: { value } }) => {
    const isNewest = () => input.current?.value === value;
    const failed = () => ({ found: [], said: translate("Search is not responding. Try again in a moment.") });
    setTimeout(async () => {
      if (!isNewest()) return;
      const response = await search(value).catch(failed);
      if (!isNewest()) return;
      setHits(response);
      requestAnimationFrame(() => input.current?.nextSibling.firstChild?.scrollIntoView({ block: "nearest" }));
    }, DEBOUNCE_MS);
  };
  const pick = (office) => {
    input.current.value = "";
    input.current.focus();
    setHits(NO_RESULTS);
    setValue(office);
  };
  const renderResult = (office) => jsxs("button", { type: "button", class: "own-hit", onClick: () => pick(office), children: [office.label, " ", jsx("small", { children: office.explain })] }, office.code);
  return jsxs("div", {
    class: "bio-properties-panel-entry",
    "data-entry-id": id,
    children: [
      jsx("label", { for: name, class: "bio-properties-panel-label", children: label }),
      jsx("input", { id: name, type: "text", ref: input, class: "bio-properties-panel-input", maxlength: 100, autocomplete: "off", "aria-describedby": `${name}-about`, onInput: onInput }),
      jsx("div", { children: hits.found.map(renderResult) }),
      jsx("div", { class: "bio-properties-panel-description", "aria-live": "polite", children: hits.said }),
      jsx("div", { id: `${name}-about`, class: "bio-properties-panel-description", children: about }),
    ],
  });
}
