import { asText, hex, put, textOf, utf8 } from "./api.js";
import { unsavedKeys } from "./editor.js";
import { counted, element, field, number, plain, shortened } from "./elements.js";
import { children, descendants, foldersOf } from "./listing.js";
import { attempt, guardUnload, keepCurrent } from "./outcomes.js";
import { writes } from "./settings.js";
import { update } from "./update.js";
import { ValueCard } from "./value.js";

const PAGE = 100;
const SEARCHED_MAX = 50_000; // For one page of a search, which has to read every key.

// There is only one such form, so that its text outlives a change of the folder or the view.
const newKey = newKeyForm();

/** The keys below a prefix, by folder and page by page; or those that contain a text. */
export function show({ view, signal, report, query }) {
  const prefix = bytesIn(query, "prefix") ?? utf8("");
  const part = query.get("part") ?? "";
  const folders = foldersOf(prefix);
  const starts = history.state?.starts ?? [prefix]; // The first key of each page up to the one that is shown.
  let entries = [];
  let nextStart = null;

  const unsaved = element("p", { class: "bad" });
  const found = element("p", { class: "quiet", role: "status" });
  const list = element("ul", { class: "list keys", "aria-label": "Keys", onkeydown: moveFocus });
  const previous = element("button", { type: "button", onclick: () => turn(() => starts.pop()) }, "Previous");
  const next = element("button", { type: "button", onclick: () => turn(() => starts.push(nextStart)) }, "Next");
  const pager = element("div", { class: "pager", hidden: true }, previous, next);
  const hint = element("p", { class: "quiet hint" }, "The arrow keys move through the list.");
  const card = element("div", { class: "card" }, path(folders), found, list, hint, pager);
  const value = new ValueCard(bytesIn(query, "key"), signal);
  newKey.elements.key.defaultValue = asText(prefix) ?? "";
  newKey.addEventListener("added", ({ detail }) => open(detail), { signal });
  view.append(
    element("h1", {}, "Keys"),
    searchForm(),
    ...(writes ? [newKey] : []),
    unsaved,
    element("div", { class: "split" }, card, value.view),
  );
  const readAgain = keepCurrent(card, signal, readPage, (problem) => {
    update(found, "The keys could not be read.");
    report(problem);
  });
  showPage();

  function turn(move) {
    move();
    history.replaceState({ starts }, "");
    showPage().then(() => list.querySelector(".entry")?.focus());
  }

  function showPage() {
    entries = [];
    showEntries();
    update(found, "Reading…");
    next.disabled = true;
    previous.disabled = starts.length === 1;
    return readAgain();
  }

  async function readPage(mine) {
    const matches = [];
    let rest = null;
    let searched = 0;
    for await (const entry of (part ? descendants : children)(prefix, starts.at(-1), mine)) {
      if (matches.length === PAGE || searched === SEARCHED_MAX) {
        rest = entry.key;
        break;
      }
      searched++;
      if (textOf(entry.key).includes(part)) {
        matches.push(entry);
      }
    }
    [entries, nextStart] = [matches, rest];
    showEntries();
    next.disabled = nextStart === null;
    pager.hidden = next.disabled && previous.disabled;
    update(found, (pager.hidden ? "" : `Page ${starts.length}: `) + summary(searched));
    report(null);
  }

  function summary(searched) {
    const folderCount = entries.filter(({ count }) => count).length;
    const keys = counted(entries.length - folderCount, "key");
    if (part) {
      return `${keys} found among ${number(searched)}`;
    }
    return folderCount > 0 ? `${counted(folderCount, "folder")}, ${keys}` : keys;
  }

  /** The list is one stop of the Tab key: the focused entry, the open key, or else the first entry. */
  function showEntries() {
    const stop = entries.find(({ key }) => key.join() === list.querySelector("li:focus-within")?.dataset.key)
      ?? entries.find(({ key, count }) => !count && value.shows(key)) ?? entries[0];
    update(list, ...entries.map((entry) =>
      element("li", { "data-key": entry.key.join() }, entryOf(entry, entry === stop ? 0 : -1))));
    const links = unsavedKeys().filter((key) => !value.shows(key))
      .flatMap((key) => [" ", element("a", { href: address({ prefix, part, key }) }, shortened(textOf(key)))]);
    update(unsaved, links.length > 0 ? "Unsaved edits:" : null, ...links);
  }

  /** A folder or a key, without the folders that the path above the list shows. */
  function entryOf({ key, count }, tabindex) {
    const name = element("code", {}, shortened(textOf(key.slice(folders.at(-1)?.length)) || textOf(key)));
    return count
      ? element("a", { class: "entry", tabindex, href: address({ prefix: key }) },
        name, element("span", { class: "quiet whole" }, counted(count, "key")))
      : element("button", { type: "button", class: "entry", tabindex, "aria-current": value.shows(key) && "true", onclick: () => open(key) }, name);
  }

  function open(key) {
    if (!value.shows(key)) {
      history.pushState({ starts }, "", address({ prefix, part, key }));
    }
    value.open(key);
    showEntries();
  }

  function searchForm() {
    const prefixInput = element("input", { name: "prefix", value: asText(prefix), spellcheck: "false" });
    const partInput = element("input", { name: "part", value: part, spellcheck: "false" });
    return element("form", {
      onsubmit: (event) => {
        event.preventDefault();
        const target = address({ prefix: utf8(prefixInput.value), part: partInput.value });
        if (target === location.hash) {
          showPage();
        } else {
          location.hash = target;
        }
      },
    }, field("Prefix", prefixInput, "grow"), field("Contains", partInput, "grow"),
    element("button", { class: "main" }, "Search"));
  }
}

function moveFocus(event) {
  const all = [...event.currentTarget.querySelectorAll(".entry")];
  const now = all.indexOf(event.target);
  const target = all[{ ArrowUp: now - 1, ArrowDown: now + 1, Home: 0, End: all.length - 1 }[event.key]];
  if (target) {
    event.preventDefault();
    all.forEach((entry) => { entry.tabIndex = entry === target ? 0 : -1; });
    target.focus();
  }
}

/** The form fires the event "added" with the new key. Add stays disabled until there is new text, so a double click adds one key. */
function newKeyForm() {
  const name = element("input", { name: "key", required: true, spellcheck: "false" });
  const value = element("input", { name: "value", spellcheck: "false" });
  const add = element("button", { disabled: true }, "Add");
  const form = element("form", {
    oninput: () => { add.disabled = false; },
    onsubmit: async (event) => {
      event.preventDefault();
      add.disabled = true;
      const [key, text] = [name.value, value.value];
      if (!await attempt(`Key ${shortened(key)}`, "Added.", put(utf8(key), null, text))) {
        add.disabled = false;
      } else if (name.value === key && value.value === text) {
        form.reset();
        form.dispatchEvent(new CustomEvent("added", { detail: utf8(key) }));
      }
    },
  }, field("New key", name, "grow"), field("Value", value, "grow"), add);
  guardUnload(() => value.value !== "");
  return form;
}

/** Links to the root and to each folder. */
function path(folders) {
  return element("p", {}, element("a", { href: "#/keys" }, "All keys"), ...folders.flatMap((folder, i) => [
    " › ",
    element("a", { href: address({ prefix: folder }) }, element("code", {}, plain(textOf(folder.slice(folders[i - 1]?.length))))),
  ]));
}

/** The address of this view. A prefix or key that is not text is given in hexadecimal. */
function address({ prefix, part, key }) {
  const parameter = (name, bytes) => (asText(bytes) === null ? { [`${name}Hex`]: hex(bytes).join("") } : { [name]: asText(bytes) });
  return `#/keys?${new URLSearchParams({ ...parameter("prefix", prefix), ...(part && { part }), ...(key && parameter("key", key)) })}`;
}

function bytesIn(query, name) {
  const pairs = query.get(`${name}Hex`)?.match(/[0-9a-f]{2}/g);
  return pairs ? Uint8Array.from(pairs, (pair) => parseInt(pair, 16)) : query.get(name) ? utf8(query.get(name)) : null;
}
