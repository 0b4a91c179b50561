// The script of every page: htmx, keyboard, drafts, inbox; each works on what the server has rendered.
import htmx from "htmx.org";
import { startBegin } from "./begin.js";
import { startBell } from "./bell.js";
import { startBoard } from "./board.js";
import { startChosenFiles } from "./chosen-files.js";
import { startClaiming } from "./claiming.js";
import { startCountedBoxes } from "./counted-boxes.js";
import { startDialogs } from "./dialogs.js";
import { startDrafts } from "./drafts.js";
import { startDiagrams } from "./diagrams.js";
import { startEntryTables } from "./entry-table.js";
import { startGrid } from "./grid.js";
import { startInbox } from "./inbox.js";
import { startKeyboard } from "./keyboard.js";
import { startLengths } from "./lengths.js";
import { startLine } from "./line.js";
import { startLists } from "./lists.js";
import { startSessions } from "./sessions.js";
import { startRecordSearch } from "./record-search.js";
import { startPasswords } from "./passwords.js";
import { startProgress } from "./progress.js";
import { startPush } from "./push.js";
import { startReasonTemplates } from "./reason-templates.js";
import { startSameChoice } from "./same-choice.js";
import { startSizes } from "./sizes.js";
import { startUnits } from "./units.js";
import { startTabs } from "./tabs.js";
import { startUnsent } from "./unsent.js";
import { startUploads } from "./uploads.js";
import { startWholeWords } from "./whole-words.js";

document.addEventListener("htmx:configRequest", (event) => {
  event.detail.headers["X-CSRFToken"] = document.querySelector('meta[name="csrf-token"]').content;
});

let failed = null; // whose request ended in the message that is shown

// An answer that is an error page is shown whole: what happened must never be swallowed by a part of a page.
document.addEventListener("htmx:responseError", (event) => {
  const { xhr } = event.detail;
  if (!xhr.getResponseHeader("Content-Type")?.startsWith("text/html")) return;
  const page = new DOMParser().parseFromString(xhr.responseText, "text/html");
  const message = page.querySelector("[data-error-message]");
  const place = document.querySelector("#messages");
  if (message && place) {
    const shown = document.importNode(message, true);
    shown.hidden = false;
    place.replaceChildren(shown);
    place.scrollIntoView({ block: "nearest" });
    failed = { by: event.detail.elt, shown };
  }
});

// Who tries again begins anew: the message of before would stand beside what has worked.
document.addEventListener("htmx:beforeRequest", (event) => {
  if (failed?.by !== event.detail.elt) return;
  failed.shown.remove();
  failed = null;
});

startWholeWords();
startUnsent();
startLine(); // before all that send forms
startChosenFiles();
startLengths();
startSizes();
startPasswords();
startProgress();
startBegin();
startSessions();
startDialogs();
startDrafts();
startDiagrams();
startLists();
startEntryTables();
startRecordSearch();
startGrid();
startBoard();
startUnits();
startReasonTemplates();
startSameChoice();
startCountedBoxes();
startBell(htmx);
startInbox(htmx);
startKeyboard();
startUploads(htmx);
startTabs();
startPush();
startClaiming();
