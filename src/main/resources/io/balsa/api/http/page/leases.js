import { askCluster, fromBase64, readPages, textOf } from "./api.js";
import { counted, element, lines, note, table } from "./elements.js";
import { LOCK_KINDS, lockList } from "./locks.js";
import { keepCurrent } from "./outcomes.js";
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
  view.append(
    element("h1", {}, "Leases and locks"),
    card("Locks and elections", locks),
    card("Partitions", partitions),
    card("Leases", leases),
  );

  const readLists = keepCurrent(signal, async (mine) => {
    const listed = await askCluster("v1/leases", { signal: mine }); // Alone, so that only one read waits if the quorum is gone.
    const [owners, ...kinds] = await Promise.all([
      readList("partitions", "v1/partitions", {}, "names", mine),
      ...LOCK_KINDS.map((kind) => readList(`${kind}s`, "v1/locks", { kind }, "locks", mine)),
    ]);
    mine.throwIfAborted();
    update(locks, ...lockList(kinds, listed.leases));
    anchor.restore();
    update(partitions, ...partitionList(owners));
    update(leases, ...await leaseList(listed.leases, mine));
    report(null);
  }, report, 0);
  readLists();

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

async function leaseList(all, signal) {
  const read = await Promise.all(all.slice(0, LEASES_MAX).map(({ id }) => askCluster(`v1/leases/${id}`, { signal }).catch(skipIfHidden)));
  const rows = read.filter(Boolean).map((lease) => {
    const keys = [...lease.keys, ...(lease.keysBase64 ?? []).map((key) => textOf(fromBase64(key)))];
    return [element("code", { class: "name whole" }, lease.id), lease.remainingSeconds, lease.ttlSeconds, keys.length === 0 ? "none" : lines(keys)];
  });
  return [
    note(all.length > LEASES_MAX ? `The first ${LEASES_MAX} of ` : "", counted(all.length, "lease")),
    rows.length === 0 ? null : table("Leases", ["Lease", "Seconds left", "TTL", "Keys"], rows),
  ];
}

/** Null for a lease that has ended meanwhile, or that this user may not read. */
function skipIfHidden(problem) {
  if (problem.status === 403 || problem.status === 404) {
    return null;
  }
  throw problem;
}
