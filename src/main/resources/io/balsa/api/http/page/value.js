import { asText, read, remove, replace, textOf } from "./api.js";
import { counted, element, field } from "./elements.js";
import { writes } from "./settings.js";

const VERSIONS = 50;
const DIFFERENCE_LINES = 2000;

/**
 * One key with its value and its earlier versions.
 *
 * @param saved is called when its value was changed here
 * @param deleted is called when it was deleted here
 */
export async function describe(key, signal, { saved, deleted }) {
  const newest = await read(key, 0, signal);
  const title = element("h2", {}, element("code", {}, textOf(key)));
  if (newest === null) {
    return [title, element("p", {}, "The key no longer exists.")];
  }
  return [title, about(newest), writes ? editor(key, newest, saved, deleted) : shown(newest), await earlier(key, newest, signal)];
}

function about(item) {
  const rows = {
    Size: counted(item.value.length, "byte"),
    Version: item.version,
    "Changed at revision": item.modRevision,
    "Created at revision": item.createRevision,
    ...(item.lease && { Lease: item.lease }),
  };
  return element("dl", {}, ...Object.entries(rows)
    .flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, String(value))]));
}

function shown(item) {
  return element("pre", { tabindex: "0", "aria-label": "Value" }, textOf(item.value));
}

/**
 * A text area turns every line end into LF, so a value is edited only if Save can restore its line
 * ends. A refused write leaves the typed text in place.
 */
function editor(key, item, saved, deleted) {
  const text = asText(item.value);
  const [lineEnd = "\n", ...otherEnds] = new Set(text?.match(/\r\n|\r|\n/g));
  const trouble = element("p", { class: "bad", role: "alert" });
  const attempt = (write, done) => write.then(done, (problem) => {
    trouble.textContent = problem.status === 412 || problem.kind === "lease-not-found"
      ? "Rejected: the key was changed or deleted after you opened it. Open it again to see its new state."
      : writeFailure(problem);
  });
  const deleteButton = element("button", {
    type: "button",
    onclick: () => confirm(`Delete ${textOf(key)}?`) && attempt(remove(key, item), deleted),
  }, "Delete");
  if (text === null || otherEnds.length > 0) {
    const reason = text === null ? "is not text" : "has mixed line endings";
    return element("div", {},
      shown(item),
      element("p", { class: "quiet" }, `This value ${reason}, so it cannot be edited here.`),
      element("form", {}, deleteButton),
      trouble);
  }
  const area = element("textarea", { "aria-label": "New value", spellcheck: "false" });
  area.value = text;
  const typed = () => area.value.replaceAll("\n", lineEnd);
  const saveButton = element("button", { class: "main", disabled: true }, "Save");
  return element("div", {}, element("form", {
    oninput: () => { saveButton.disabled = typed() === text; },
    onsubmit: (event) => {
      event.preventDefault();
      saveButton.disabled = true; // A second click would be refused as a conflict with the first.
      attempt(replace(key, item, typed()), saved).finally(() => { saveButton.disabled = false; });
    },
  }, area, saveButton, deleteButton), trouble);
}

/** What to tell the user of a write that failed. */
export function writeFailure(problem) {
  return problem.isRefused ? `Rejected: ${problem.message}` : `The change may or may not have been made: ${problem.message}`;
}

/** The versions before, as far as the history goes, and what differs between two of them. */
async function earlier(key, newest, signal) {
  const versions = [newest];
  while (versions.length < VERSIONS && versions[versions.length - 1].version > 1) {
    const before = await read(key, versions[versions.length - 1].modRevision - 1, signal);
    if (before === null) {
      break;
    }
    versions.push(before);
  }
  if (versions.length === 1) {
    return element("p", { class: "quiet" }, "There is no earlier version in the history.");
  }
  const choice = (chosen) => element("select", { onchange: compare }, ...versions.map((item, i) =>
    element("option", { value: i, selected: i === chosen }, `version ${item.version}, revision ${item.modRevision}`)));
  const left = choice(1);
  const right = choice(0);
  const changes = element("pre", { tabindex: "0", "aria-label": "Difference" });
  function compare() {
    changes.replaceChildren(...difference(
      textOf(versions[left.value].value).split("\n"),
      textOf(versions[right.value].value).split("\n"),
    ));
  }
  compare();
  return element("div", {},
    element("h2", {}, "Difference"),
    element("form", {}, field("From", left), field("To", right)),
    changes);
}

/** The lines of both texts: common ones, and those that only one of them has. */
function difference(before, after) {
  if (Math.max(before.length, after.length) > DIFFERENCE_LINES) {
    return [element("del", {}, before.join("\n")), element("ins", {}, after.join("\n"))];
  }
  // common[i][j]: how many lines before[i...] and after[j...] have in common, in order.
  const common = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1
        : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const lines = [];
  let i = 0;
  let j = 0;
  while (i < before.length || j < after.length) {
    if (i < before.length && j < after.length && before[i] === after[j]) {
      lines.push(element("div", {}, before[i] || " "));
      i++;
      j++;
    } else if (j === after.length || (i < before.length && common[i + 1][j] >= common[i][j + 1])) {
      lines.push(element("del", {}, `- ${before[i++]}`));
    } else {
      lines.push(element("ins", {}, `+ ${after[j++]}`));
    }
  }
  return lines;
}
