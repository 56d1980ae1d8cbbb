const TOKEN = "balsa-token";
const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/; // All control characters but tab and line ends.
const ANSWER_MILLIS = 20_000;
const ALIVE_MILLIS = 2000;
const OWN_PAGE = { "Balsa-Page": "1" }; // Proves the origin to a member behind a proxy that rewrites Host.
const PROXY_FAILURES = [502, 503, 504];

export const NO_ANSWER = "no-answer";

/** Why a request failed. A write that is not refused may have been applied. */
export class Problem extends Error {
  constructor(status, kind, detail, isRefused = false) {
    super(detail);
    this.status = status;
    this.kind = kind;
    this.isRefused = isRefused;
  }
}

/**
 * Reports a lost connection or a timeout as a problem. A caller that has aborted asks its own signal:
 * Chromium may report a timeout during the body as an AbortError too.
 */
function lost() {
  throw new Problem(0, NO_ANSWER, "This member does not respond.");
}

/** A signal that also fires after a time: a frozen member accepts requests, and never answers. */
function within(millis, signal) {
  return AbortSignal.any([AbortSignal.timeout(millis), ...(signal ? [signal] : [])]);
}

/** The document of an error response. A proxy that reaches no member sends a page of its own. */
function problemOf(response) {
  return response.json().catch(() => (PROXY_FAILURES.includes(response.status) ? lost() : {}));
}

async function send(path, options) {
  const token = sessionStorage.getItem(TOKEN);
  const headers = { ...OWN_PAGE, ...options.headers, ...(token ? { Authorization: token } : {}) };
  const response = await fetch(path, { ...options, headers, cache: "no-store" }).catch(lost);
  if (!response.ok) {
    const problem = await problemOf(response);
    const kind = String(problem.type ?? "").split(":").pop();
    const detail = problem.detail ?? problem.message ?? `status ${response.status}`;
    throw new Problem(response.status, kind, detail, problem.outcome === "refused");
  }
  return response;
}

/** Asks for a JSON document. */
export async function ask(path, { signal, millis = ANSWER_MILLIS, ...options } = {}) {
  return (await send(path, { ...options, signal: within(millis, signal) })).json().catch(lost);
}

/** The revision at which to read a prefix. If it cannot be read, this says why in more words than range. */
export async function revisionFor(prefix, signal) {
  return (await ask(`/v1/kv?prefix=${escaped(prefix)}&limit=1&keysOnly=true`, { signal })).revision;
}

/**
 * The first keys from one key on, and how many there are up to the end. This uses etcd's gateway,
 * because a page of /v1/kv cannot start at any key.
 */
export async function range(from, end, limit, revision, signal) {
  const base64 = (key) => btoa(String.fromCharCode(...key));
  const answer = await ask("/v3/kv/range", {
    method: "POST",
    body: JSON.stringify({ key: base64(from), range_end: base64(end), limit, revision, keys_only: true }),
    signal,
  });
  return {
    keys: (answer.kvs ?? []).map((item) => fromBase64(item.key)),
    count: Number(answer.count ?? 0),
  };
}

/** A key with its value, as of a revision or now; null if it was not there or that is compacted. */
export async function read(key, revision, signal) {
  try {
    const response = await send(`${keyPath(key)}${revision ? `?revision=${revision}` : ""}`,
      { signal: within(ANSWER_MILLIS, signal) });
    const number = (name) => Number(response.headers.get(name));
    return {
      value: new Uint8Array(await response.arrayBuffer().catch(lost)),
      modRevision: Number(response.headers.get("ETag").replaceAll('"', "")),
      createRevision: number("Balsa-Create-Revision"),
      version: number("Balsa-Version"),
      lease: response.headers.get("Balsa-Lease"),
    };
  } catch (problem) {
    if (problem.status === 404 || problem.status === 410) {
      return null;
    }
    throw problem;
  }
}

/** Sends a PUT or DELETE as a POST, which a proxy does not repeat. An older member refuses that. */
async function write(method, path, options) {
  try {
    return await ask(path, { ...options, method: "POST", headers: { ...options.headers, "Balsa-Method": method } });
  } catch (problem) {
    if (problem.status === 405 || (problem.status === 403 && !problem.kind)) {
      return ask(path, { ...options, method });
    }
    throw problem;
  }
}

/** Writes a key that does not exist. */
export function create(key, value) {
  return write("PUT", keyPath(key), { body: value, headers: { "If-None-Match": "*" } });
}

/** Gives a key a new value, if it is still as it was read. It keeps its lease. */
export function replace(key, item, value) {
  const lease = item.lease ? `?lease=${item.lease}` : "";
  return write("PUT", keyPath(key) + lease, { body: value, headers: ifUnchanged(item) });
}

/** Deletes a key, if it is still as it was read. */
export function remove(key, item) {
  return write("DELETE", keyPath(key), { headers: ifUnchanged(item) });
}

function ifUnchanged(item) {
  return { "If-Match": `"${item.modRevision}"` };
}

export async function logIn(name, password) {
  const response = await fetch("/v3/auth/authenticate", {
    method: "POST",
    headers: { ...OWN_PAGE, "Content-Type": "application/json" },
    body: JSON.stringify({ name, password }),
    signal: within(ANSWER_MILLIS),
  }).catch(lost);
  if (!response.ok) {
    const problem = await problemOf(response);
    throw new Problem(response.status, "login", problem.message ?? problem.detail ?? `status ${response.status}`);
  }
  sessionStorage.setItem(TOKEN, (await response.json()).token);
}

export function logOut() {
  sessionStorage.removeItem(TOKEN);
}

export function isLoggedIn() {
  return sessionStorage.getItem(TOKEN) !== null;
}

/** The bytes of a field, which is text or base64. */
export function bytesOf(item, name) {
  if (item[name] !== undefined) {
    return new TextEncoder().encode(item[name]);
  }
  return fromBase64(item[`${name}Base64`] ?? "");
}

export function fromBase64(text) {
  return Uint8Array.from(atob(text), (each) => each.charCodeAt(0));
}

/** The text in these bytes; null if they are not UTF-8, or hold control characters. */
export function asText(value) {
  try {
    const text = UTF8.decode(value);
    return CONTROL.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Bytes for people: as text, or else in hexadecimal. */
export function textOf(value) {
  return asText(value) ?? `0x${hex(value).join("")}`;
}

/** Two digits for each byte. */
export function hex(value) {
  return [...value].map((each) => each.toString(16).padStart(2, "0"));
}

export function escaped(key) {
  return hex(key).map((digits) => `%${digits}`).join("");
}

function keyPath(key) {
  return `/v1/kv/${escaped(key)}`;
}

/**
 * Receives the changes of keys until the signal or the member ends the stream.
 *
 * @param after the revision to resume after; null for changes from now on
 * @param take is given each event: its type, its data, and its id or null
 */
export async function watch(prefix, after, signal, take) {
  const silence = new AbortController();
  let timer = null;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(new DOMException("", "TimeoutError")), 3 * ALIVE_MILLIS);
  };
  heard();
  try {
    const response = await send(`/v1/watch?prefix=${escaped(prefix)}`, {
      headers: { "Balsa-Alive-Ms": ALIVE_MILLIS, ...(after !== null && { "Last-Event-ID": after }) },
      signal: AbortSignal.any([signal, silence.signal]),
    });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const next = () => reader.read().catch(lost);
    let rest = "";
    for (let part = await next(); !part.done; part = await next()) {
      const events = (rest + part.value).split("\n\n");
      rest = events.pop();
      events.map(parseEvent).filter((event) => event.type !== "alive" && event.data).forEach(take);
      heard();
    }
  } finally {
    clearTimeout(timer);
    silence.abort(); // Closes the stream if take has thrown.
  }
}

function parseEvent(text) {
  const lines = text.split("\n");
  const valueOf = (name) =>
    lines.filter((line) => line.startsWith(`${name}: `)).map((line) => line.slice(name.length + 2)).join("\n");
  const [id, data] = [valueOf("id"), valueOf("data")];
  return { type: valueOf("event"), id: id ? Number(id) : null, data: data && JSON.parse(data) };
}
