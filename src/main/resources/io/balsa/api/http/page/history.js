import { read, textOf, unlessCompacted } from "./api.js";
import { element, field, note, number } from "./elements.js";

const VERSIONS_MAX = 50;
const DIFFERENCE_LINES = 2000;

/** The versions of a key, as far as they can be read, and what differs between two of them. */
export async function historyOf(key, newest, signal) {
  const versions = [newest];
  let gap = null; // Why there are no older versions.
  while (gap === null && versions.at(-1).version > 1) {
    const before = await unlessCompacted(read(key, versions.at(-1).modRevision - 1, signal));
    if (before === null) {
      gap = note(`The versions before version ${versions.at(-1).version} were compacted.`);
    } else if (versions.length === VERSIONS_MAX) {
      gap = note(`Only the newest ${VERSIONS_MAX} of ${number(newest.version)} versions are shown.`);
    } else {
      versions.push(before);
    }
  }
  gap ??= note(`The history begins at the key's creation, at revision ${newest.createRevision}. Versions from before a deletion are not shown.`);
  if (versions.length === 1) {
    return gap;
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
    gap,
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
