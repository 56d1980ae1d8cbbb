import { asText, isSame, put, remove, textOf } from "./api.js";
import { element, note, plain, shortened } from "./elements.js";
import { attempt, guardUnload } from "./outcomes.js";
import { update } from "./update.js";

/**
 * The edits by key. They outlive the editor, so that no navigation, refusal or login loses text.
 * A draft has the typed `text`, the `stored` text, and the key as it was `seen` when the edit began.
 */
const drafts = new Map();

const isUnsaved = (draft) => draft.isSaving || draft.text !== draft.stored;

guardUnload(() => unsavedKeys().length > 0);

export function unsavedKeys() {
  return [...drafts.values()].filter(isUnsaved).map(({ key }) => key);
}

export function storedValue(item) {
  return element("pre", { tabindex: "0", role: "region", "aria-label": "Value" }, plain(textOf(item.value)));
}

/**
 * The form that saves or deletes a key. A text area turns every line end into LF, so a value is
 * edited only if Save can restore its line ends.
 *
 * @param item the key as it was just read; null if it does not exist
 */
export function editor(key, item) {
  const subject = `Key ${shortened(textOf(key))}`;
  const text = item && asText(item.value);
  const [lineEnd = "\n", ...otherEnds] = new Set(text?.match(/\r\n|\r|\n/g));
  const stored = text === null || otherEnds.length > 0 ? null : text.replaceAll(lineEnd, "\n"); // Null if not editable.
  const base = { stored, seen: item };
  const draft = draftOf(key, base);
  // While a save is under way, the other revision may be its own. After a save, the draft is ahead of the item.
  const hasConflict = () => !draft.isSaving && !draft.isAhead && !isSame(item, draft.seen);
  const leaseWarning = () => (draft.seen?.lease && !item?.lease
    ? ` The key no longer has its lease ${draft.seen.lease}, so overwriting makes it permanent.` : "");
  const redraw = (form) => update(form, ...fields());

  function fields() {
    const deleteButton = item && button("Delete", () => confirm(`Delete ${plain(textOf(key))}?`)
      && attempt(subject, "Deleted.", remove(key, item, "the key was changed or deleted meanwhile")));
    if (draft.text === null) {
      const reason = text === null ? "is not text" : "has mixed line endings";
      return item ? [storedValue(item), note(`This value ${reason}, so it cannot be edited here.`), deleteButton] : [];
    }
    const conflict = item ? "This key was changed after you began to edit it. Its stored value is shown above your text."
      : "This key was deleted after you began to edit it. Your text is kept below.";
    return [
      hasConflict() ? element("div", { "data-key": "conflict" }, element("p", { class: "bad" }, conflict + leaseWarning()), item && storedValue(item)) : null,
      Object.assign(element("textarea", { "aria-label": "New value", spellcheck: "false" }), { value: draft.text }),
      // The text area holds the characters themselves: escapes there could not be told from a typed backslash.
      plain(draft.text) === draft.text ? null : element("div", {},
        note("This text has invisible characters. They are saved as they are, and shown here as escapes:"),
        element("pre", { tabindex: "0", role: "region", "aria-label": "New value with escapes" }, plain(draft.text))),
      element("button", { class: "main", disabled: draft.isSaving || !isUnsaved(draft) }, hasConflict() ? "Overwrite" : "Save"),
      deleteButton,
      isUnsaved(draft) && !draft.isSaving ? button("Discard my edit", ({ target }) => {
        Object.assign(draft, base, { text: stored });
        redraw(target.form);
      }) : null,
    ];
  }

  function save(form) {
    if (hasConflict() && !confirm(`Overwrite the change that was made after you began to edit?${leaseWarning()}`)) {
      return;
    }
    const sent = draft.text;
    const write = put(key, hasConflict() ? item : draft.seen, sent.replaceAll("\n", lineEnd))
      .then((written) => Object.assign(draft, { stored: sent, seen: written, isAhead: true }))
      .finally(() => {
        draft.isSaving = false;
        redraw(form);
      });
    draft.isSaving = true;
    redraw(form);
    attempt(subject, "Saved.", write);
  }

  return element("form", {
    class: "editor",
    oninput: ({ target }) => {
      draft.text = target.value;
      redraw(target.form);
    },
    onsubmit: (event) => {
      event.preventDefault();
      save(event.target);
    },
  }, ...fields());
}

/** Returns a key's unsaved draft, or else a new one. Drafts with nothing to save are forgotten. */
function draftOf(key, base) {
  drafts.forEach((draft, id) => isUnsaved(draft) || drafts.delete(id));
  const old = drafts.get(key.join());
  if (!old || (old.text === base.stored && !old.isSaving)) { // A save with an unknown outcome may have stored the text.
    drafts.set(key.join(), { key, text: base.stored, ...base, isSaving: false });
  }
  return Object.assign(drafts.get(key.join()), { stored: base.stored, isAhead: false });
}

function button(text, onclick) {
  return element("button", { type: "button", "data-key": text, onclick }, text);
}
