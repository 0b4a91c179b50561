// The fields of who does a task: a role and its unit, or a result of an earlier step with a role for each of its answers.
import { extensionOf, writeExtension } from "./extensions.js";
import { NOTHING, withPresent } from "./pickers.js";
import { forBothLevels, OFFICE, readByResult, readWho, writeByResult, writeWho } from "./who.js";

const RESULT = "result:";

export const whoText = (element) => extensionOf(element, "zeebe:AssignmentDefinition")?.get("candidateGroups") ?? "";
export const writeGroups = (services, element, groups) => writeExtension(services, element, "zeebe:AssignmentDefinition", { candidateGroups: groups || undefined });

/** Describe the fields; `values` are those that earlier steps have given. */
export function whoFields(element, translate, { choices, levels, offices, shared }, values) {
  const results = values.filter((value) => answersOf(value, translate).length);
  const only = (units) => (units?.length === 1 ? units[0].value : "");
  const whoOf = (role) => (levels[role] ? writeWho({ role, unit: only(choices[`unit-${levels[role]}`]) }) : role);
  const read = (text) => (levels[readWho(text)?.role] ? readWho(text) : null);

  // A role and, where there are several, its unit; `get` and `set` have them as diagrams write them.
  function roleFields(id, label, get, set) {
    const role = { id: `role${id}`, label: "Role", kind: "select", ...(label && { said: label }) };
    role.get = (target) => read(get(target))?.role ?? get(target);
    role.set = (services, target, chosen) => set(services, target, whoOf(chosen));
    role.options = (target) => [NOTHING, ...withPresent(choices.roles, role.get(target))];
    const who = read(get(element));
    const units = choices[`unit-${levels[who?.role]}`] ?? [];
    const unit = {
      id: `unit${id}`,
      label: "In which unit",
      kind: "select",
      get: (target) => read(get(target))?.unit ?? "",
      set: (services, target, chosen) => set(services, target, writeWho({ role: read(get(target)).role, unit: chosen })),
      options: () => [{ value: "", label: translate("The unit whose plan it is") }, ...withPresent(units, who.unit)],
    };
    if (only(units) !== OFFICE) return units.length > 1 ? [role, unit] : [role];
    // Within provinces there are too many to list: the one that is named stands there, another is searched for.
    const named = () => choices.offices.filter(({ value }) => value === who.unit);
    const office = {
      id: `office${id}`,
      label: "Find an office by its name",
      about: [
        translate("The step then always goes to this one office, also for the plans of all other provinces."),
        translate("While it has the task, it reads the plan and the edition sent to it, never a working copy."),
      ].join(" "),
      kind: "office",
      url: offices.url,
      among: offices.among[levels[who.role]],
      get: () => "",
      set: (services, target, { code, label: name }) => {
        choices.offices = [...choices.offices.filter(({ value }) => value !== code), { value: code, label: name }];
        unit.set(services, target, code);
      },
    };
    return [role, { ...unit, options: () => [...(who.unit ? [] : [NOTHING]), ...withPresent([...units, ...named()], who.unit)] }, office];
  }

  // An answer that names a role is for that one, no answer for who did it before; all others are asked for.
  function proposed(value, before) {
    const named = answersOf(value, translate).map(([answer, words]) => [answer, whoOf(choices.roles.find(({ label }) => label === words.trim())?.value ?? "")]);
    const otherwise = read(before) ? writeWho(read(before)) : (named.find(([, who]) => who)?.[1] ?? "");
    return writeByResult({ value: value.value, cases: named, otherwise });
  }

  function caseFields(chosen) {
    const value = results.find((one) => one.value === chosen.value);
    const answers = new Map([...[...chosen.cases.keys()].map((answer) => [answer, answer.replace(/^"|"$/g, "")]), ...(value ? answersOf(value, translate) : [])]);
    const now = (target) => readByResult(whoText(target)) ?? chosen;
    const write = (change) => (services, target, who) => writeGroups(services, target, writeByResult({ ...now(target), ...change(now(target), who) }));
    const cases = [...answers].flatMap(([answer, words], number) =>
      roleFields(
        `-${number + 1}`,
        translate("If it is “{answer}”", { answer: words }),
        (target) => now(target).cases.get(answer) ?? now(target).otherwise,
        write((before, who) => ({ cases: new Map(before.cases).set(answer, who) })),
      ),
    );
    return [...cases, ...roleFields("-else", translate("For any other answer, or none"), (target) => now(target).otherwise, write((_before, otherwise) => ({ otherwise })))];
  }

  const chosen = readByResult(whoText(element));
  const writeRole = (services, target, who) => writeGroups(services, target, shared ? forBothLevels(who, levels) : who);
  const [role, ...unit] = roleFields("", "", whoText, writeRole);
  const offered = results.map(({ value, label }) => ({ value: RESULT + value, label }));
  if (chosen && !results.some(({ value }) => value === chosen.value)) offered.push({ value: RESULT + chosen.value, label: chosen.value });
  const first = {
    ...role,
    get: (target) => (readByResult(whoText(target)) ? RESULT + readByResult(whoText(target)).value : role.get(target)),
    set: (services, target, picked) => {
      const value = results.find((one) => RESULT + one.value === picked);
      if (value) writeGroups(services, target, proposed(value, readByResult(whoText(target))?.otherwise ?? whoText(target)));
      else if (!picked.startsWith(RESULT)) role.set(services, target, picked);
    },
    options: (target) => [...(chosen ? [NOTHING, ...choices.roles] : role.options(target)), ...(offered.length ? [{ label: translate("From a result"), children: offered }] : [])],
  };
  return [first, ...(chosen ? caseFields(chosen) : unit)];
}

// The answers that a value can have, each as expressions write it and in words.
function answersOf({ kind, choices }, translate) {
  if (kind === "yes-no") return [["true", translate("yes")], ["false", translate("no")]];
  return kind === "choice" ? choices.map(({ value, label }) => [JSON.stringify(value), label]) : [];
}
