import { read, textOf } from "./api.js";
import { editor, storedValue } from "./editor.js";
import { counted, element, note, plain } from "./elements.js";
import { KeyHistory } from "./history.js";
import { keepCurrent } from "./outcomes.js";
import { writes } from "./settings.js";
import { update } from "./update.js";

/** A card with one key, its value and its earlier versions. */
export class ValueCard {
  /** @param key the key to show at first, or null */
  constructor(key, signal) {
    this.title = element("h2", { tabindex: "-1" });
    this.trouble = element("p", { class: "bad", role: "alert" });
    this.present = element("div");
    this.past = new KeyHistory();
    this.view = element("div", { class: "card", hidden: true }, this.title, this.trouble, this.present, this.past.view);
    this.readAgain = keepCurrent(this.view, signal, async (mine) => this.key && this.read(mine), (problem) => {
      this.past.clear();
      update(this.trouble, `The key or its history could not be read: ${problem.message}`);
    });
    if (key) {
      this.open(key);
    }
  }

  shows(key) {
    return this.key?.join() === key.join();
  }

  /** Shows a key, and moves the focus here, so that its value is one Tab away. */
  open(key) {
    this.key = key;
    this.view.hidden = false;
    update(this.title, element("code", {}, plain(textOf(key))));
    update(this.trouble);
    update(this.present);
    this.past.clear(note("Reading…"));
    this.title.focus();
    this.readAgain();
  }

  async read(signal) {
    const item = await read(this.key, 0, signal);
    update(this.trouble);
    update(this.present,
      item ? about(item) : element("p", {}, "The key does not exist."),
      writes ? editor(this.key, item) : item && storedValue(item));
    await this.past.follow(this.key, item, signal);
  }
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
