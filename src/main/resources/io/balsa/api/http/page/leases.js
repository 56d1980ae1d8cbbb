import { askCluster, fromBase64, readPages, textOf } from "./api.js";
import { counted, element, lines, note, table } from "./elements.js";
import { LOCK_KINDS, lockList } from "./locks.js";
import { keepCurrent, labelAge } from "./outcomes.js";
import { partitionList } from "./partitions.js";
import { RowAnchor } from "./row-anchor.js";
import { update } from "./update.js";

const LEASES_MAX = 200;

/** Who holds which lock, who owns which partition, and the leases with their keys. */
export function show({ view, signal, report }) {
  const [locks, partitions, leases] = [1, 2, 3].map(() => element("div", {}, note("Reading…")));
  const card = (title, content) => element("div", { class: "card" }, element("h2", {}, title), content);
  const anchor = new RowAnchor(locks, signal);
  const denials = new Map(); // The lists that this user may not read. Each refusal would count as a failed request.
  const leaseCard = card("Leases", leases);
  const setKeysReadAt = labelAge(leaseCard, signal, "Keys as of");
  const details = new Map(); // By lease: its `keys`, null if it has ended or may not be read, and `readAt`.
  let allLeases = [];
  let keysProblem = null;
  let readingKeys = null;
  view.append(
    element("h1", {}, "Leases and locks"),
    card("Locks and elections", locks),
    card("Partitions", partitions),
    leaseCard,
  );

  const readLists = keepCurrent(view, signal, async (mine) => {
    const listed = await askCluster("v1/leases", { signal: mine }); // Alone, so that only one read waits if the quorum is gone.
    const [owners, ...kinds] = await Promise.all([
      readList("partitions", "v1/partitions", {}, "names", mine),
      ...LOCK_KINDS.map((kind) => readList(`${kind}s`, "v1/locks", { kind }, "locks", mine)),
    ]);
    mine.throwIfAborted();
    update(locks, ...lockList(kinds, listed.leases));
    anchor.restore();
    update(partitions, ...partitionList(owners));
    allLeases = listed.leases;
    showLeases();
    readingKeys ??= readKeys().catch((problem) => problem).then((problem) => {
      [keysProblem, readingKeys] = [problem, null];
      showLeases();
    });
    report(null);
  }, report, 0);
  readLists();

  /** Each lease takes a request. They are sent one at a time, and nothing waits for them, so that the locks stay current. */
  async function readKeys() {
    const ids = allLeases.slice(0, LEASES_MAX).map(({ id }) => id);
    details.forEach((_, id) => ids.includes(id) || details.delete(id));
    for (const id of ids) {
      const lease = await askCluster(`v1/leases/${id}`, { signal }).catch(skipIfHidden);
      const keys = lease && [...lease.keys, ...(lease.keysBase64 ?? []).map((key) => textOf(fromBase64(key)))];
      details.set(id, { keys, readAt: Date.now() });
    }
  }

  function showLeases() {
    const shown = allLeases.slice(0, LEASES_MAX).map((lease) => ({ ...lease, ...details.get(lease.id) })).filter(({ keys }) => keys !== null);
    const rows = shown.map(({ id, remainingSeconds, ttlSeconds, keys }) => [
      element("code", { class: "name whole" }, id), remainingSeconds, ttlSeconds, !keys ? "Reading…" : keys.length === 0 ? "none" : lines(keys)]);
    setKeysReadAt(Math.min(...shown.map(({ readAt }) => readAt ?? Infinity)));
    update(leases,
      note(allLeases.length > LEASES_MAX ? `The first ${LEASES_MAX} of ` : "", counted(allLeases.length, "lease")),
      keysProblem && note(`Their keys cannot be read: ${keysProblem.message}`),
      rows.length === 0 ? null : table("Leases", ["Lease", "Seconds left", "TTL", "Keys"], rows));
  }

  /** Returns `all` the elements that could be read, and a `gap` that explains why others are missing. */
  async function readList(noun, path, parameters, field, mine) {
    try {
      if (denials.has(noun)) {
        throw denials.get(noun);
      }
      const { all, isComplete } = await readPages(path, parameters, field, mine);
      return { all, gap: isComplete ? null : note(`There are too many ${noun} to read them all.`) };
    } catch (problem) {
      if (problem.status === 403) {
        denials.set(noun, problem);
      }
      return { all: [], gap: note(`The ${noun} cannot be read: ${problem.message}`) };
    }
  }
}

/** Null for a lease that has ended meanwhile, or that this user may not read. */
function skipIfHidden(problem) {
  if (problem.status === 403 || problem.status === 404) {
    return null;
  }
  throw problem;
}
