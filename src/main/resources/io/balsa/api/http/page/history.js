import { isSame, read, textOf, unlessCompacted } from "./api.js";
import { element, field, note, number, plain } from "./elements.js";
import { update } from "./update.js";

const VERSIONS_MAX = 50;
const DIFFERENCE_LINES = 2000;

/** The versions of a key, and what differs between two of them: the newest two, until the user chooses others. */
export class KeyHistory {
  constructor() {
    this.view = element("div");
    this.clear();
  }

  clear(content) {
    this.newest = null;
    this.chosen = [];
    update(this.view, content);
  }

  /** @param newest the key as it was just read; null if it does not exist */
  async follow(key, newest, signal) {
    if (!newest) {
      this.clear();
    } else if (!isSame(newest, this.newest)) {
      const { versions, gap } = await readVersions(key, newest, signal);
      // A chosen version stays after it has become too old to be read.
      const kept = [...new Set(this.chosen)].sort((one, other) => other.version - one.version)
        .filter((item) => item.createRevision === newest.createRevision && item.version < versions.at(-1).version);
      this.newest = newest;
      this.show([...versions, ...kept], gap);
    }
  }

  show(versions, gap) {
    if (versions.length === 1) {
      update(this.view, note(gap));
      return;
    }
    const found = this.chosen.map((item) => versions.find((each) => isSame(each, item))).filter(Boolean);
    const pair = found.length === 2 ? found : [versions[1], versions[0]];
    const choice = (side) => element("select", {
      onchange: ({ target }) => {
        this.chosen = pair.with(side, versions[target.selectedIndex]);
        this.show(versions, gap);
      },
    }, ...versions.map((item) => element("option", { "data-key": item.modRevision, selected: item === pair[side] },
      `version ${item.version}, revision ${item.modRevision}`)));
    update(this.view,
      element("h2", {}, "Difference"),
      note(gap),
      element("form", {}, field("From", choice(0)), field("To", choice(1))),
      pair.includes(versions[0]) ? null : note(`The newest version is ${versions[0].version}.`),
      element("pre", { tabindex: "0", "aria-label": "Difference" }, ...difference(...pair.map(({ value }) => textOf(value).split("\n")))));
  }
}

/** The `versions` that can be read, the newest first, and a `gap` that explains why there are no older ones. */
async function readVersions(key, newest, signal) {
  const versions = [newest];
  while (versions.at(-1).version > 1) {
    const before = await unlessCompacted(read(key, versions.at(-1).modRevision - 1, signal));
    if (before === null) {
      return { versions, gap: `The versions before version ${versions.at(-1).version} were compacted.` };
    }
    if (versions.length === VERSIONS_MAX) {
      return { versions, gap: `Only the newest ${VERSIONS_MAX} of ${number(newest.version)} versions are shown.` };
    }
    versions.push(before);
  }
  return { versions, gap: `The history begins at the key's creation, at revision ${newest.createRevision}. Versions from before a deletion are not shown.` };
}

/** The lines of both texts: common ones, and those that only one of them has. */
function difference(before, after) {
  if (Math.max(before.length, after.length) > DIFFERENCE_LINES) {
    return [element("del", {}, plain(before.join("\n"))), element("ins", {}, plain(after.join("\n")))];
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
      lines.push(element("div", {}, plain(before[i]) || " "));
      i++;
      j++;
    } else if (j === after.length || (i < before.length && common[i + 1][j] >= common[i][j + 1])) {
      lines.push(element("del", {}, `- ${plain(before[i++])}`));
    } else {
      lines.push(element("ins", {}, `+ ${plain(after[j++])}`));
    }
  }
  return lines;
}
