// Bundles scripts, styles, fonts and icons into web/static/dist with hashed names, and writes manifest.json.
// Text files also get compressed copies, which web/core/http/assets.py sends to browsers that accept them.
import { build } from "esbuild";
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";

const frontendDir = dirname(fileURLToPath(import.meta.url));
const outputDir = resolve(process.argv[2] ?? join(frontendDir, "../static/dist"));
const modules = join(frontendDir, "node_modules");
const browsers = Object.entries(JSON.parse(readFileSync(join(frontendDir, "browsers.json"), "utf8")));

rmSync(outputDir, { recursive: true, force: true });
mkdirSync(outputDir, { recursive: true });
const manifest = {};

function writeHashed(name, content) {
  const hash = createHash("sha256").update(content).digest("hex").slice(0, 10).toUpperCase();
  const [stem, extension] = [name.slice(0, name.lastIndexOf(".")), name.slice(name.lastIndexOf("."))];
  const file = `${stem}-${hash}${extension}`;
  writeFileSync(join(outputDir, file), content);
  manifest[name] = file;
}

// The rules of Bootstrap's components that no page uses.
const UNUSED_COMPONENTS = [
  "accordion", "breadcrumb", "btn-close", "btn-group", "btn-outline", "carousel", "dropdown", "dropend", "dropstart",
  "dropup", "form-floating", "form-range", "icon-link", "link-offset", "link-opacity", "link-underline", "list-group",
  "modal", "nav-pills", "nav-tabs", "nav-underline", "navbar", "offcanvas", "page-item", "page-link", "popover",
  "spinner", "text-bg", "toast", "tooltip",
];
// For example, `.modal-body { padding: 1rem; }` at the start of a line.
const UNUSED_RULES = new RegExp(String.raw`^\.(?:${UNUSED_COMPONENTS.join("|")})\b[^{}]*\{[^{}]*\}`, "gm");

// Bootstrap selects its dark theme by attribute, which would need a script that runs before the first
// paint. This plugin moves the dark rules into a media query, so that they follow the system setting.
const darkBySystem = {
  name: "dark-by-system",
  setup(esbuild) {
    esbuild.onLoad({ filter: /bootstrap\/dist\/css\/bootstrap\.css$/ }, ({ path }) => {
      const dark = [];
      const light = readFileSync(path, "utf8")
        .replace(UNUSED_RULES, "")
        .replace(/^\[data-bs-theme=dark\][^{}]*\{[^{}]*\}/gm, (rule) => {
          dark.push(rule.replaceAll("[data-bs-theme=dark]", ":root"));
          return "";
        })
        .replace(/\/\*# sourceMappingURL.*\*\//, "");
      if (dark.length === 0) throw new Error("Expected dark rules in bootstrap.css, but found none.");
      return { contents: `${light}\n@media (prefers-color-scheme: dark) {\n${dark.join("\n")}\n}\n`, loader: "css" };
    });
  },
};

// The expression editor injects a <style> element, which the Content Security Policy blocks. This plugin
// makes it use constructed style sheets, which it otherwise does only inside a shadow root.
const styleBySheet = {
  name: "style-by-sheet",
  setup(esbuild) {
    esbuild.onLoad({ filter: /style-mod\/src\/style-mod\.js$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes("!root.head && ")) throw new Error("Expected style-mod to ask for a shadow, but it does not.");
      return { contents: source.replace("!root.head && ", ""), loader: "js" };
    });
  },
};

// This plugin writes the oldest supported versions into the notice that older browsers show.
const browsersInNotice = {
  name: "browsers-in-notice",
  setup(esbuild) {
    esbuild.onLoad({ filter: /old-browser\.css$/ }, ({ path }) => {
      const names = browsers.map(([name, version]) => `${name[0].toUpperCase()}${name.slice(1)} ${version}`);
      return { contents: readFileSync(path, "utf8").replaceAll("{browsers}", names.join(", ")), loader: "css" };
    });
  },
};

const result = await build({
  absWorkingDir: frontendDir,
  entryPoints: {
    app: "src/app/index.js",
    answered: "src/app/answered.js",
    has: "src/compat/has.js",
    viewer: "src/viewer/index.js",
    modeler: "src/modeler/index.js",
    stepDialog: "src/steps/index.js",
    stepEdits: "src/css/step-edits.css",
    writing: "src/writing/index.js",
    ranking: "src/app/ranking.js",
    photos: "src/app/photos.js",
    reportPhotos: "src/app/report-photos.js",
    searchDialog: "src/app/search-dialog.js",
    hoverPrefetch: "src/app/hover-prefetch.js",
    search: "src/css/search.css",
    door: "src/app/door.js",
    waiting: "src/css/waiting.css",
    invitation: "src/css/invitation.css",
    say: "src/public/say.js",
    style: "src/css/app.css",
    public: "src/css/public.css",
    stages: "src/css/stages.css",
    wholeProcess: "src/css/whole-process.css",
    diagram: "src/css/viewer.css",
    editor: "src/css/modeler.css",
    annual: "src/css/annual.css",
    plan: "src/css/plan.css",
    analytics: "src/css/analytics.css",
    chapter: "src/css/chapter-editor.css",
    welcome: "src/css/welcome.css",
    workspace: "src/css/workspace.css",
    edits: "src/css/edits.css",
  },
  outdir: outputDir,
  entryNames: "[name]-[hash]",
  assetNames: "[name]-[hash]",
  bundle: true,
  minify: true,
  format: "esm",
  target: ["es2022", ...browsers.map(([name, version]) => name + version)],
  loader: { ".woff2": "file", ".woff": "empty", ".ttf": "empty", ".eot": "empty", ".svg": "file" },
  legalComments: "none",
  metafile: true,
  logLevel: "warning",
  plugins: [darkBySystem, styleBySheet, browsersInNotice],
});

const manifestNames = {
  app: "app.js",
  answered: "answered.js",
  has: "has.js",
  viewer: "viewer.js",
  modeler: "modeler.js",
  writing: "writing.js",
  ranking: "ranking.js",
  photos: "photos.js",
  reportPhotos: "report-photos.js",
  searchDialog: "search-dialog.js",
  hoverPrefetch: "hover-prefetch.js",
  search: "search.css",
  door: "door.js",
  waiting: "waiting.css",
  invitation: "invitation.css",
  say: "say.js",
  style: "app.css",
  public: "public.css",
  stages: "stages.css",
  wholeProcess: "whole-process.css",
  diagram: "viewer.css",
  editor: "modeler.css",
  annual: "annual.css",
  plan: "plan.css",
  analytics: "analytics.css",
  chapter: "chapter-editor.css",
  welcome: "welcome.css",
  stepDialog: "step-dialog.js",
  stepEdits: "step-edits.css",
  workspace: "workspace.css",
  edits: "edits.css",
};
for (const [path, output] of Object.entries(result.metafile.outputs)) {
  const file = basename(path);
  if (output.entryPoint) {
    manifest[manifestNames[file.slice(0, file.lastIndexOf("-"))]] = file;
  } else {
    manifest[file.replace(/-[A-Z0-9]{8}(\.\w+)$/, "$1")] = file;
  }
}

const symbols = readFileSync(join(frontendDir, "src/icons.txt"), "utf8").split(/\s+/).filter(Boolean).sort().map((name) => {
  const svg = readFileSync(join(modules, "bootstrap-icons/icons", `${name}.svg`), "utf8");
  const body = svg.slice(svg.indexOf(">") + 1, svg.lastIndexOf("</svg>")).replace(/\s*\n\s*/g, "");
  return `<symbol id="${name}" viewBox="0 0 16 16">${body}</symbol>`;
});
writeHashed("icons.svg", `<svg xmlns="http://www.w3.org/2000/svg" fill="currentColor">${symbols.join("")}</svg>\n`);

// What is shipped in the bundles, with the licence text of each package.
const shipped = new Set(["@fontsource/sarabun", "bootstrap", "bootstrap-icons"]);
for (const input of Object.keys(result.metafile.inputs)) {
  const match = input.match(/node_modules\/((?:@[^/]+\/)?[^/]+)\//g)?.at(-1);
  if (match) shipped.add(match.slice("node_modules/".length, -1));
}
const texts = [...shipped].sort().map((name) => {
  const folder = join(modules, name);
  const { version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const licence = readdirSync(folder).find((file) => /^licen[sc]e/i.test(file));
  const text = licence ? readFileSync(join(folder, licence), "utf8").trim() : `Licence: ${license}`;
  return `${name} ${version} (${license})\n${"-".repeat(72)}\n${text}\n`;
});
writeFileSync(join(outputDir, "third-party-licences.txt"), texts.join("\n\n"));
manifest["third-party-licences.txt"] = "third-party-licences.txt";

// Brotli's highest quality would add five seconds to each build, and save less than a tenth more.
const compressors = {
  gz: (content) => promisify(gzip)(content, { level: 9 }),
  br: (content) => promisify(brotliCompress)(content, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
};
await Promise.all(
  readdirSync(outputDir)
    .filter((file) => /\.(css|js|svg|txt)$/.test(file))
    .flatMap((file) =>
      Object.entries(compressors).map(async ([suffix, compress]) => {
        writeFileSync(join(outputDir, `${file}.${suffix}`), await compress(readFileSync(join(outputDir, file))));
      }),
    ),
);

writeFileSync(join(outputDir, "manifest.json"), `${JSON.stringify(manifest, Object.keys(manifest).sort(), 2)}\n`);
