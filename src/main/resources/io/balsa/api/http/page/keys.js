import { asText, create, hex, textOf } from "./api.js";
import { counted, element, field, number, shortened } from "./elements.js";
import { children, descendants, foldersOf } from "./listing.js";
import { writes } from "./settings.js";
import { describe, writeFailure } from "./value.js";

const PAGE = 100;
const SEARCHED_MAX = 50_000; // For one page of a search, which has to read every key.

const utf8 = (text) => new TextEncoder().encode(text);

/** The keys below a prefix, by folder and page by page; or those that contain a text. */
export function show({ view, signal, report, query }) {
  const prefix = prefixOf(query);
  const part = query.get("part") ?? "";
  const folders = foldersOf(prefix);
  const starts = [prefix]; // The first key of each page up to the one that is shown.
  let nextStart = null;
  let listing = null; // Ends the reading of a page.
  let opening = null; // Ends the reading of a value.

  const found = element("p", { class: "quiet", role: "status" });
  const list = element("ul", { class: "list", "aria-label": "Keys" });
  const previous = element("button", { type: "button", onclick: () => turn(() => starts.pop()) }, "Previous");
  const next = element("button", { type: "button", onclick: () => turn(() => starts.push(nextStart)) }, "Next");
  const pager = element("div", { class: "pager", hidden: true }, previous, next);
  const detail = element("div", { class: "card" });
  view.append(
    element("h1", {}, "Keys"),
    searchForm(),
    ...(writes ? [newKeyForm()] : []),
    element("div", { class: "split" }, element("div", { class: "card" }, path(folders), found, list, pager), detail),
  );
  showPage();

  function turn(move) {
    move();
    found.scrollIntoView({ block: "center" });
    showPage();
  }

  async function showPage() {
    listing?.abort();
    listing = new AbortController();
    const mine = AbortSignal.any([signal, listing.signal]);
    list.replaceChildren();
    found.textContent = "Reading…";
    nextStart = null;
    next.disabled = true;
    previous.disabled = starts.length === 1;
    let searched = 0;
    try {
      for await (const entry of (part ? descendants : children)(prefix, starts.at(-1), mine)) {
        if (list.childElementCount === PAGE || searched === SEARCHED_MAX) {
          nextStart = entry.key;
          break;
        }
        searched++;
        if (textOf(entry.key).includes(part)) {
          list.append(element("li", {}, entry.count ? folderLink(entry) : keyButton(entry.key)));
        }
      }
      next.disabled = nextStart === null;
      pager.hidden = next.disabled && previous.disabled;
      found.textContent = (pager.hidden ? "" : `Page ${starts.length}: `) + summary(searched);
      report(null);
    } catch (problem) {
      if (!mine.aborted) {
        found.textContent = "";
        report(problem);
      }
    }
  }

  function summary(searched) {
    const folderCount = list.querySelectorAll("a").length;
    const keys = counted(list.childElementCount - folderCount, "key");
    if (part) {
      return `${keys} found among ${number(searched)}`;
    }
    return folderCount > 0 ? `${counted(folderCount, "folder")}, ${keys}` : keys;
  }

  /** A key without the folders that the path above the list shows. */
  function nameOf(key) {
    return element("code", {}, shortened(textOf(key.slice(folders.at(-1)?.length)) || textOf(key)));
  }

  function folderLink({ key, count }) {
    return element("a", { class: "entry", href: address(key) },
      nameOf(key), element("span", { class: "quiet whole" }, counted(count, "key")));
  }

  function keyButton(key) {
    const button = element("button", {
      type: "button",
      class: "entry",
      onclick: () => {
        list.querySelector("[aria-current]")?.removeAttribute("aria-current");
        button.setAttribute("aria-current", "true");
        open(key);
      },
    }, nameOf(key));
    return button;
  }

  async function open(key) {
    opening?.abort();
    opening = new AbortController();
    const mine = AbortSignal.any([signal, opening.signal]);
    try {
      detail.replaceChildren(...await describe(key, mine, { saved: () => open(key), deleted: () => refresh(key) }));
      detail.scrollIntoView({ block: "nearest" });
      report(null);
    } catch (problem) {
      if (!mine.aborted) {
        report(problem);
      }
    }
  }

  function refresh(key) {
    showPage();
    open(key);
  }

  function searchForm() {
    const prefixInput = element("input", { name: "prefix", value: asText(prefix), spellcheck: "false" });
    const partInput = element("input", { name: "part", value: part, spellcheck: "false" });
    return element("form", {
      onsubmit: (event) => {
        event.preventDefault();
        const target = address(utf8(prefixInput.value), partInput.value);
        if (target === location.hash) {
          showPage();
        } else {
          location.hash = target;
        }
      },
    }, field("Prefix", prefixInput, "grow"), field("Contains", partInput, "grow"),
    element("button", { class: "main" }, "Search"));
  }

  function newKeyForm() {
    const name = element("input", { name: "key", value: asText(prefix), required: true, spellcheck: "false" });
    const value = element("input", { name: "value", spellcheck: "false" });
    const trouble = element("p", { class: "bad", role: "alert" });
    return element("div", {}, element("form", {
      onsubmit: (event) => {
        event.preventDefault();
        const key = utf8(name.value);
        trouble.textContent = "";
        create(key, value.value).then(() => refresh(key), (problem) => { trouble.textContent = writeFailure(problem); });
      },
    }, field("New key", name, "grow"), field("Value", value, "grow"), element("button", {}, "Add")), trouble);
  }
}

/** Links to the root and to each folder. */
function path(folders) {
  return element("p", {}, element("a", { href: "#/keys" }, "All keys"), ...folders.flatMap((folder, i) => [
    " › ",
    element("a", { href: address(folder) }, element("code", {}, textOf(folder.slice(folders[i - 1]?.length)))),
  ]));
}

/** The address of this view. A prefix that is not text is given in hexadecimal. */
function address(prefix, part = "") {
  const text = asText(prefix);
  return `#/keys?${new URLSearchParams({
    ...(text === null ? { hex: hex(prefix).join("") } : { prefix: text }),
    ...(part && { part }),
  })}`;
}

function prefixOf(query) {
  const pairs = query.get("hex")?.match(/[0-9a-f]{2}/g);
  return pairs ? Uint8Array.from(pairs, (pair) => parseInt(pair, 16)) : utf8(query.get("prefix") ?? "");
}
