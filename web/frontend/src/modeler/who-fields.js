// The panel fields for a task's assignee: a role and its unit, or one role for each possible result of an
// earlier step.
import { extensionOf, writeExtension } from "./extensions.js";
import { NOTHING, withCurrentValue } from "./pickers.js";
import { forBothLevels, OFFICE, readByResult, readWho, writeByResult, writeWho } from "./who.js";

const RESULT_PREFIX = "result:";

export const assigneeExpression = (element) => extensionOf(element, "zeebe:AssignmentDefinition")?.get("candidateGroups") ?? "";
export const writeGroups = (services, element, groups) => writeExtension(services, element, "zeebe:AssignmentDefinition", { candidateGroups: groups || undefined });

/** Describe the assignee fields. `values` are the variables set by earlier steps. */
export function assigneeFields(element, translate, { choices, levels, offices, shared }, values) {
  const results = values.filter((value) => answersOf(value, translate).length);
  const soleUnit = (units) => (units?.length === 1 ? units[0].value : "");
  const expressionForRole = (role) => (levels[role] ? writeWho({ role, unit: soleUnit(choices[`unit-${levels[role]}`]) }) : role);
  const parseAssignee = (text) => (levels[readWho(text)?.role] ? readWho(text) : null);

  // Describes a role field, and a unit field if there is a choice. `get` and `set` work with expressions.
  function roleFields(id, label, get, set) {
    const role = { id: `role${id}`, label: "Role", kind: "select", ...(label && { said: label }) };
    role.get = (target) => parseAssignee(get(target))?.role ?? get(target);
    role.set = (services, target, chosen) => set(services, target, expressionForRole(chosen));
    role.options = (target) => [NOTHING, ...withCurrentValue([...choices.roles, ...choices.positions.filter(({ value }) => value === role.get(target))], role.get(target))];
    const assignee = parseAssignee(get(element));
    const units = choices[`unit-${levels[assignee?.role]}`] ?? [];
    const unit = {
      id: `unit${id}`,
      label: "In which unit",
      kind: "select",
      get: (target) => parseAssignee(get(target))?.unit ?? "",
      set: (services, target, chosen) => set(services, target, writeWho({ role: parseAssignee(get(target)).role, unit: chosen })),
      options: () => [{ value: "", label: translate("The unit whose plan it is") }, ...withCurrentValue(units, assignee.unit)],
    };
    if (soleUnit(units) !== OFFICE) return units.length > 1 ? [role, unit] : [role];
    // There are too many provincial offices to list, so show the current one and a search field.
    const named = () => choices.offices.filter(({ value }) => value === assignee.unit);
    const office = {
      id: `office${id}`,
      label: "Find an office by its name",
      about: [
        translate("The step then always goes to this one office, also for the plans of all other provinces."),
        translate("While it has the task, it reads the plan and the edition sent to it, never a working copy."),
      ].join(" "),
      kind: "office",
      url: offices.url,
      among: offices.among[levels[assignee.role]],
      get: () => "",
      set: (services, target, { code, label: name }) => {
        choices.offices = [...choices.offices.filter(({ value }) => value !== code), { value: code, label: name }];
        unit.set(services, target, code);
      },
    };
    return [role, { ...unit, options: () => [...(assignee.unit ? [] : [NOTHING]), ...withCurrentValue([...units, ...named()], assignee.unit)] }, office];
  }

  // Maps each answer that names a role to that role, and leaves the rest empty. The previous assignee is
  // the fallback.
  function proposeMapping(value, before) {
    const named = answersOf(value, translate).map(([answer, answerLabel]) => [answer, expressionForRole(choices.roles.find(({ label }) => label === answerLabel.trim())?.value ?? "")]);
    const otherwise = parseAssignee(before) ? writeWho(parseAssignee(before)) : (named.find(([, assignee]) => assignee)?.[1] ?? "");
    return writeByResult({ value: value.value, cases: named, otherwise });
  }

  function caseFields(chosen) {
    const value = results.find((result) => result.value === chosen.value);
    const answers = new Map([...[...chosen.cases.keys()].map((answer) => [answer, answer.replace(/^"|"$/g, "")]), ...(value ? answersOf(value, translate) : [])]);
    const currentMapping = (target) => readByResult(assigneeExpression(target)) ?? chosen;
    const write = (change) => (services, target, assignee) => writeGroups(services, target, writeByResult({ ...currentMapping(target), ...change(currentMapping(target), assignee) }));
    const cases = [...answers].flatMap(([answer, answerLabel], number) =>
      roleFields(
        `-${number + 1}`,
        translate("If it is “{answer}”", { answer: answerLabel }),
        (target) => currentMapping(target).cases.get(answer) ?? currentMapping(target).otherwise,
        write((before, assignee) => ({ cases: new Map(before.cases).set(answer, assignee) })),
      ),
    );
    return [...cases, ...roleFields("-else", translate("For any other answer, or none"), (target) => currentMapping(target).otherwise, write((_before, otherwise) => ({ otherwise })))];
  }

  const chosen = readByResult(assigneeExpression(element));
  const writeRole = (services, target, assignee) => writeGroups(services, target, shared ? forBothLevels(assignee, levels) : assignee);
  const [role, ...unit] = roleFields("", "", assigneeExpression, writeRole);
  const offered = results.map(({ value, label }) => ({ value: RESULT_PREFIX + value, label }));
  if (chosen && !results.some(({ value }) => value === chosen.value)) offered.push({ value: RESULT_PREFIX + chosen.value, label: chosen.value });
  const assigneeField = {
    ...role,
    get: (target) => (readByResult(assigneeExpression(target)) ? RESULT_PREFIX + readByResult(assigneeExpression(target)).value : role.get(target)),
    set: (services, target, picked) => {
      const value = results.find((result) => RESULT_PREFIX + result.value === picked);
      if (value) writeGroups(services, target, proposeMapping(value, readByResult(assigneeExpression(target))?.otherwise ?? assigneeExpression(target)));
      else if (!picked.startsWith(RESULT_PREFIX)) role.set(services, target, picked);
    },
    options: (target) => [...(chosen ? [NOTHING, ...choices.roles] : role.options(target)), ...(offered.length ? [{ label: translate("From a result"), children: offered }] : [])],
  };
  return [assigneeField, ...(chosen ? caseFields(chosen) : unit)];
}

// Returns a variable's possible answers as pairs of expression literal and label.
function answersOf({ kind, choices }, translate) {
  if (kind === "yes-no") return [["true", translate("yes")], ["false", translate("no")]];
  return kind === "choice" ? choices.map(({ value, label }) => [JSON.stringify(value), label]) : [];
}
