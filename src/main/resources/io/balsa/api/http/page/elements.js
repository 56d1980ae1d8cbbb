const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];
const SHORT_CHARACTERS = 160;
const UNFOLDED_CHARACTERS = 20_000;
const LINES_MAX = 5;
const GRAPHEMES = new Intl.Segmenter();
// Joiners, and the selector of an emoji's style, are parts of the characters around them.
const INVISIBLE = /(?![\t\n\r\u200c\u200d]|(?<=\p{Emoji})[\ufe0e\ufe0f])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** Makes an element. Children are elements or text; nothing here reads markup. */
export function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      made[name] = value;
    } else if (value === true) {
      made.setAttribute(name, "");
    } else if (value !== false && value !== null && value !== undefined) {
      made.setAttribute(name, value);
    }
  }
  made.append(...children.filter((child) => child !== null && child !== undefined));
  return made;
}

/**
 * A table; on a narrow screen each row is a card. A cell is an element or text, and a column of
 * numbers is aligned right. Tokens, revisions and terms are given as text, so that they get no separators.
 *
 * @param ids identify the rows for update; by default, the text of a row's first cell does
 */
export function table(caption, titles, rows, ids = rows.map(([first]) => first.textContent)) {
  const isNumeric = titles.map((_, column) => rows.some((cells) => typeof cells[column] === "number"));
  const head = titles.map((title, i) => element("th", { scope: "col", class: isNumeric[i] && "number" }, title));
  return element("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": caption },
    element("table", {},
      element("thead", {}, element("tr", {}, ...head)),
      element("tbody", {}, ...rows.map((cells, i) => row(titles, cells, isNumeric, ids[i])))));
}

/** A row of a table with these titles. */
export function row(titles, cells, isNumeric = [], id = null) {
  return element("tr", { "data-key": id }, ...cells.map((content, i) =>
    element("td", { "data-title": titles[i], class: isNumeric[i] && "number" },
      typeof content === "number" ? number(content) : content)));
}

/** A paragraph in grey. */
export function note(...children) {
  return element("p", { class: "quiet" }, ...children);
}

/** The first few of some texts, one to a line. The others can be unfolded. */
export function lines(texts) {
  const rest = texts.slice(LINES_MAX);
  return element("div", { class: "value" },
    ...texts.slice(0, LINES_MAX).map((text) => element("div", {}, element("code", {}, plain(text)))),
    rest.length === 0 ? null : element("details", {},
      element("summary", {}, `and ${number(rest.length)} more`),
      element("pre", { tabindex: "0" }, rest.map((text) => plain(text)).join("\n"))));
}

/** A list of events, each with a date and a text. It says so if it is full, because older events are then lost. */
export function timeline(label, events, eventsMax) {
  return element("ol", { class: "list", "aria-label": label },
    ...events.map(({ date, text }) => element("li", { "data-key": `${date.getTime()} ${text}` },
      element("span", { class: "quiet" }, `${moment(date)} `), text)),
    events.length < eventsMax ? null : element("li", { class: "quiet" }, `Only the newest ${eventsMax} are kept.`));
}

/** A use and its limit, in bytes, with a bar. */
export function gauge(label, used, limit) {
  return element("div", { class: "gauge" }, `${bytes(used)} `, element("span", { class: "limit" }, `of ${bytes(limit)}`),
    element("progress", { max: limit, value: used, "aria-label": label }));
}

/** A field with its label. */
export function field(label, input, className) {
  return element("label", { class: className }, label, input);
}

export function bytes(count) {
  let unit = 0;
  let value = count;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

/** Users' text, with an escape for each character that is invisible or reorders the rest. */
export function plain(text) {
  return text.replace(INVISIBLE, (each) => `\\u${each.codePointAt(0).toString(16).padStart(4, "0")}`);
}

/** The beginning of users' text, for a list or a table. It never ends inside a character, such as an emoji. */
export function shortened(text, charactersMax = SHORT_CHARACTERS) {
  const whole = String(text);
  return whole.length <= charactersMax ? plain(whole)
    : `${plain(whole.slice(0, GRAPHEMES.segment(whole.slice(0, charactersMax + 2)).containing(charactersMax).index))}…`;
}

/** Users' text for a table. If it is long, its beginning is shown, and the rest can be unfolded. */
export function folded(text, className) {
  return text.length <= SHORT_CHARACTERS ? element("code", { class: className }, plain(text))
    : element("details", { class: className },
      element("summary", {}, element("code", {}, shortened(text))),
      element("pre", { tabindex: "0" }, shortened(text, UNFOLDED_CHARACTERS)),
      text.length > UNFOLDED_CHARACTERS ? note("The rest is too long to keep here. The Keys view shows whole values.") : null);
}

/** Ends a message with a full stop, unless it has an end already. */
export function sentence(text) {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}

export function number(value) {
  return value.toLocaleString("en");
}

/** As in "1 key" and "2,000 keys". */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
}

export function time(date) {
  return date.toLocaleTimeString("en-GB");
}

/** The time, and the day too unless it is today. */
export function moment(date) {
  return date.toDateString() === new Date().toDateString() ? time(date)
    : `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${time(date)}`;
}

export function duration(millis) {
  const seconds = Math.max(0, millis / 1000);
  const [size, unit] = [[86_400, "d"], [3600, "h"], [60, "min"]].find(([each]) => seconds >= 2 * each) ?? [1, "s"];
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** Repeats a task a while after it has ended, until the signal ends it. */
export async function repeat(milliseconds, signal, task) {
  while (!signal.aborted) {
    await task();
    await new Promise((done) => setTimeout(done, milliseconds));
  }
}
