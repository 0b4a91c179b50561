// @ts-check
// `python -m saanphaen.web.release.script_checks` passes this file to ESLint, so its patterns start at the repository's root.
import js from "@eslint/js";
import globals from "globals";

const NODE_SCRIPTS = ["web/frontend/*.{js,mjs}", "web/frontend/checks/*.js"];
const SERVICE_WORKERS = ["**/*_worker.js"];

export default [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: "error" },
    languageOptions: { ecmaVersion: 2022 }, // the target of build.mjs
    rules: {
      eqeqeq: "error",
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-new-func": "error",
      "no-shadow": "error",
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  { files: NODE_SCRIPTS, languageOptions: { globals: globals.node } },
  { files: SERVICE_WORKERS, languageOptions: { globals: globals.serviceworker } },
  { ignores: [...NODE_SCRIPTS, ...SERVICE_WORKERS], languageOptions: { globals: globals.browser } },
];
