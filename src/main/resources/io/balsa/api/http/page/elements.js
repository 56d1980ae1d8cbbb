/** Makes an element. Children are elements or text; nothing here reads markup. */
export function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      made.addEventListener(name.slice(2), value);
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
 * numbers is aligned right.
 */
export function table(caption, titles, rows) {
  const isNumeric = titles.map((_, column) => rows.some((cells) => typeof cells[column] === "number"));
  const head = titles.map((title, i) => element("th", { scope: "col", class: isNumeric[i] && "number" }, title));
  return element("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": caption },
    element("table", {},
      element("thead", {}, element("tr", {}, ...head)),
      element("tbody", {}, ...rows.map((cells) => row(titles, cells, isNumeric)))));
}

/** A row of a table with these titles. */
export function row(titles, cells, isNumeric = []) {
  return element("tr", {}, ...cells.map((content, i) =>
    element("td", { "data-title": titles[i], class: isNumeric[i] && "number" },
      typeof content === "number" ? number(content) : content)));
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

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];
const SHORT_CHARACTERS = 160;

export function bytes(count) {
  let unit = 0;
  let value = count;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

/** The beginning of a long text, for a list or a table. */
export function shortened(text) {
  return text.length > SHORT_CHARACTERS ? `${text.slice(0, SHORT_CHARACTERS)}…` : text;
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
