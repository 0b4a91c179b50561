// A search among the offices of all provinces: one types part of a name, and presses one of the few that the server finds.
import { useRef, useState } from "@bpmn-io/properties-panel/preact/hooks";
import { jsx, jsxs } from "@bpmn-io/properties-panel/preact/jsx-runtime";

const PAUSE = 150; // ms after the last letter
const NONE = { found: [], said: "" };

export function OfficeSearch({ id, label, about, setValue, translate, url, among }) {
  const [hits, setHits] = useState(NONE);
  const input = useRef();
  const name = `bio-properties-panel-${id}`;
  const ask = async (text) => {
    const headers = { "X-CSRFToken": document.querySelector('meta[name="csrf-token"]').content };
    const answer = await fetch(url, { method: "POST", body: new URLSearchParams({ among, text }), headers, redirect: "error" });
    if (!answer.ok) throw new Error(answer.statusText);
    return answer.json();
  };
  const typed = ({ target: { value } }) => {
    const isNewest = () => input.current?.value === value;
    const failed = () => ({ found: [], said: translate("Search is not responding. Try again in a moment.") });
    setTimeout(async () => {
      if (!isNewest()) return;
      const answer = await ask(value).catch(failed);
      if (!isNewest()) return;
      setHits(answer);
      requestAnimationFrame(() => input.current?.nextSibling.firstChild?.scrollIntoView({ block: "nearest" }));
    }, PAUSE);
  };
  const pick = (office) => {
    input.current.value = "";
    input.current.focus();
    setHits(NONE);
    setValue(office);
  };
  const hit = (office) => jsxs("button", { type: "button", class: "own-hit", onClick: () => pick(office), children: [office.label, " ", jsx("small", { children: office.explain })] }, office.code);
  return jsxs("div", {
    class: "bio-properties-panel-entry",
    "data-entry-id": id,
    children: [
      jsx("label", { for: name, class: "bio-properties-panel-label", children: label }),
      jsx("input", { id: name, type: "text", ref: input, class: "bio-properties-panel-input", maxlength: 100, autocomplete: "off", "aria-describedby": `${name}-about`, onInput: typed }),
      jsx("div", { children: hits.found.map(hit) }),
      jsx("div", { class: "bio-properties-panel-description", "aria-live": "polite", children: hits.said }),
      jsx("div", { id: `${name}-about`, class: "bio-properties-panel-description", children: about }),
    ],
  });
}
