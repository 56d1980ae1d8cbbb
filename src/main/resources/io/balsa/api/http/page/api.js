const TOKEN = `balsa-token ${location.pathname}`; // A proxy may serve several clusters at one origin.
const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const ANSWER_MILLIS = 20_000;
const ALIVE_MILLIS = 2000;
const PAGES_MAX = 16;
const COMPARED_BYTES_MAX = 16 << 10; // A request has room for this much beside the largest value.
const OWN_PAGE = { "Balsa-Page": "1" }; // Proves the origin to a member behind a proxy that rewrites Host.
const PROXY_FAILURES = [502, 503, 504];
const OUT_OF_RANGE = 11; // The gRPC code with which etcd's gateway refuses a compacted revision.

export const NO_ANSWER = "no-answer";

/** When the member last sent anything. */
export let lastAnswer = new Date();

/** The problem that keeps the member from serving reads: it is silent, or knows no leader. Null if there is none. */
export let outage = null;

// All tabs share six HTTP/1.1 connections to a member, so a tab lets at most two reads wait for a quorum.
const lanes = [Promise.resolve(), Promise.resolve()];

/**
 * Why a request failed. A write that is not refused may have been applied.
 *
 * @param kind the kind of an error of /v1, or the numeric code of an error of etcd's gateway
 */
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

/** Reads an error response. A proxy that reaches no member sends a page of its own. */
async function problemOf(response) {
  const { status } = response;
  const { type, code, detail, message, outcome } = await response.json()
    .catch(() => (PROXY_FAILURES.includes(status) ? lost() : {}));
  const text = detail ?? message?.replace(/^etcdserver: /, "") ?? `status ${status}`;
  return new Problem(status, type?.split(":").pop() ?? code, text, outcome === "refused");
}

/** The path is relative to the page, and never holds a key: browsers and proxies normalize paths. */
async function send(path, options) {
  const token = sessionStorage.getItem(TOKEN);
  const headers = { ...OWN_PAGE, ...options.headers, ...(token ? { Authorization: token } : {}) };
  const response = await fetch(path, { ...options, headers, cache: "no-store" }).catch(lost);
  const problem = response.ok ? null : await problemOf(response);
  lastAnswer = new Date();
  if (problem) {
    throw problem;
  }
  return response;
}

/** Asks for a JSON document. A caller that has aborted never gets a late answer. */
export async function ask(path, { signal, millis = ANSWER_MILLIS, ...options } = {}) {
  const answer = await (await send(path, { ...options, signal: within(millis, signal) })).json().catch(lost);
  signal?.throwIfAborted();
  return answer;
}

export function setOutage(problem) {
  outage = problem;
  dispatchEvent(new Event("outage"));
}

/** Reads what the member knows without a quorum. The read fails as soon as there is an outage that affects it. */
export async function askMember(path, { signal, ...options }, isAffected = () => outage.kind === NO_ANSWER) {
  const stop = new AbortController();
  const check = () => outage && isAffected() && stop.abort(outage);
  addEventListener("outage", check);
  check();
  return ask(path, { ...options, signal: AbortSignal.any([signal, stop.signal]) })
    .catch((problem) => Promise.reject(stop.signal.reason ?? problem))
    .finally(() => removeEventListener("outage", check));
}

/** Reads what needs a quorum, once a lane is free. Every outage fails the read. */
export function askCluster(path, options) {
  const answer = lanes.shift().then(() => askMember(path, options, () => true));
  lanes.push(answer.then(() => null, () => null));
  return answer;
}

function post(request, signal) {
  return { method: "POST", body: JSON.stringify(request), signal };
}

/** Reads the first pages of a list, which each page has in the given field. */
export async function readPages(path, parameters, field, signal) {
  const all = [];
  let pages = 0;
  let page = {};
  do {
    page = await askCluster(`${path}?${new URLSearchParams({ ...parameters, ...(page.next && { after: page.next }) })}`, { signal });
    all.push(...page[field]);
  } while (++pages < PAGES_MAX && page.next);
  return { all, pages, isComplete: !page.next, nowMillis: page.nowMillis };
}

/** The revision at which to read a prefix. If it cannot be read, this says why in more words than range. */
export async function revisionFor(prefix, signal) {
  return (await askCluster(`v1/kv?prefix=${escaped(prefix)}&limit=1&keysOnly=true`, { signal })).revision;
}

/**
 * The first keys from one key on, and how many there are up to the end. This uses etcd's gateway,
 * because a page of /v1/kv cannot start at any key.
 */
export async function range(from, end, limit, revision, signal) {
  const answer = await askCluster("v3/kv/range", post({ key: base64(from), range_end: base64(end), limit, revision, keys_only: true }, signal));
  return {
    keys: (answer.kvs ?? []).map((item) => fromBase64(item.key)),
    count: Number(answer.count ?? 0),
  };
}

/** A key with its value, as of a revision or now; null if it was not there. */
export async function read(key, revision, signal) {
  const [item] = (await askCluster("v3/kv/range", post({ key: base64(key), revision }, signal))).kvs ?? [];
  return !item ? null : {
    value: fromBase64(item.value ?? ""),
    modRevision: Number(item.mod_revision),
    createRevision: Number(item.create_revision),
    version: Number(item.version),
    lease: item.lease && BigInt.asUintN(64, BigInt(item.lease)).toString(16),
  };
}

/** The result of a read at a past revision; null if that revision is compacted. */
export function unlessCompacted(reading) {
  return reading.catch((problem) => (problem.kind === OUT_OF_RANGE ? null : Promise.reject(problem)));
}

/** Whether two reads found a key in the same state. The revision alone cannot tell: an erased store uses its revisions again. */
export function isSame(item, other) {
  return item?.modRevision === other?.modRevision && item?.lease === other?.lease
    && item?.value.length === other?.value.length && (!item || item.value.every((byte, i) => byte === other.value[i]));
}

/**
 * Writes a key if it is still as the user has seen it, and keeps its lease.
 *
 * @param seen the key as it was read; null if it must not exist
 * @returns the key as it was written
 */
export async function put(key, seen, text) {
  const conflict = seen ? "the key was changed or deleted after you opened it" : "the key exists";
  const [value, lease] = [utf8(text), seen?.lease];
  const operation = { put: { keyBase64: base64(key), valueBase64: base64(value), lease } };
  if (seen?.value.length > COMPARED_BYTES_MAX) { // Both values may not fit in one request, so the old one is compared just before.
    await writeIf(key, seen, conflict, []);
    return { value, lease, modRevision: await writeIf(key, { ...seen, value: null }, conflict, [operation]) };
  }
  return { value, lease, modRevision: await writeIf(key, seen ?? { modRevision: 0 }, conflict, [operation]) };
}

/** Deletes a key if it still has the lease that was seen, and whichever revisions and value are given. */
export function remove(key, seen, conflict) {
  return writeIf(key, seen, conflict, [{ delete: { keyBase64: base64(key) } }]);
}

async function writeIf(key, { modRevision, createRevision, lease = "0", value }, conflict, then) {
  const compare = Object.entries({ modRevision, createRevision, lease }).filter(([, wanted]) => wanted !== undefined)
    .map(([target, wanted]) => ({ target, value: wanted }))
    .concat(value ? { target: "value", valueBase64: base64(value) } : [])
    .map((condition) => ({ keyBase64: base64(key), op: "=", ...condition }));
  const answer = await ask("v1/txn", post({ compare, then }));
  if (!answer.succeeded) {
    throw new Problem(412, "precondition-failed", conflict, true);
  }
  return answer.revision;
}

export async function logIn(name, password) {
  sessionStorage.setItem(TOKEN, (await ask("v3/auth/authenticate", post({ name, password }))).token);
}

export function logOut() {
  sessionStorage.removeItem(TOKEN);
}

export function isLoggedIn() {
  return sessionStorage.getItem(TOKEN) !== null;
}

/** The bytes of a field, which is text or base64. */
export function bytesOf(item, name) {
  return item[name] === undefined ? fromBase64(item[`${name}Base64`] ?? "") : utf8(item[name]);
}

export function utf8(text) {
  return new TextEncoder().encode(text);
}

function base64(bytes) {
  return btoa(Array.from(bytes, (each) => String.fromCharCode(each)).join(""));
}

export function fromBase64(text) {
  return Uint8Array.from(atob(text), (each) => each.charCodeAt(0));
}

/** The text in these bytes; null if they are not UTF-8, or hold a zero byte, as binary numbers do. */
export function asText(value) {
  try {
    return value.includes(0) ? null : UTF8.decode(value);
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

function escaped(key) {
  return hex(key).map((digits) => `%${digits}`).join("");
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
    const response = await send(`v1/watch?prefix=${escaped(prefix)}`, {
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
      lastAnswer = new Date();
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
