import { ask, bytesOf, escaped, fromBase64, textOf } from "./api.js";
import { counted, element, number, repeat, shortened, table } from "./elements.js";

const POLL_MILLIS = 2000;
const LEASES_MAX = 200;
const KEYS_MAX = 5;

/** The leases with their keys, and who holds which lock or was elected. */
export function show({ view, signal, report }) {
  const count = element("p", { class: "quiet", role: "status" });
  const leases = element("div");
  const locks = element("div");
  const scope = element("p", { class: "quiet", hidden: true }, `Only those of the first ${LEASES_MAX} leases are shown.`);
  view.append(
    element("h1", {}, "Leases and locks"),
    element("div", { class: "card" }, element("h2", {}, "Locks and elections"), scope, locks),
    element("div", { class: "card" }, element("h2", {}, "Leases"), count, leases),
  );

  repeat(POLL_MILLIS, signal, async () => {
    try {
      const all = (await ask("/v1/leases", { signal })).leases;
      const shown = (await Promise.all(all.slice(0, LEASES_MAX)
        .map((lease) => ask(`/v1/leases/${lease.id}`, { signal }).catch(skipIfHidden))))
        .filter((lease) => lease !== null);
      scope.hidden = all.length <= LEASES_MAX;
      count.textContent = (scope.hidden ? "" : `The first ${LEASES_MAX} of `) + counted(all.length, "lease");
      leases.replaceChildren(...(shown.length > 0 ? [leaseTable(shown)] : []));
      locks.replaceChildren(await lockTable(shown));
      report(null);
    } catch (problem) {
      report(problem);
    }
  });

  /** A lock is a queue: keys NAME/LEASE or NAME/LEASE-NUMBER, each attached to its lease. The oldest holds it. */
  async function lockTable(shown) {
    const names = new Set(shown.flatMap((lease) =>
      lease.keys.filter((key) => key.replace(/-\d+$/, "").endsWith(`/${lease.id}`))
        .map((key) => key.slice(0, key.lastIndexOf("/") + 1))));
    const left = new Map(shown.map((lease) => [lease.id, lease.remainingSeconds]));
    const rows = await Promise.all([...names].sort().map(async (name) => {
      const prefix = escaped(new TextEncoder().encode(name));
      const queue = await ask(`/v1/kv?prefix=${prefix}&limit=1000`, { signal }).catch(skipIfHidden);
      const holder = queue?.items.sort((one, other) => one.createRevision - other.createRevision)[0];
      return holder && [
        element("code", { class: "key" }, name.slice(0, -1)),
        // Clients of etcd and of earlier releases leave the value empty.
        element("code", { class: "value" }, shortened(textOf(bytesOf(holder, "value"))) || `lease ${holder.lease}`),
        element("code", { class: "whole" }, holder.lease ?? "–"),
        holder.createRevision,
        left.get(holder.lease) ?? "–",
        queue.count - 1,
      ];
    }));
    const held = rows.filter(Boolean);
    return held.length === 0 ? element("p", { class: "quiet" }, "None.")
      : table("Locks", ["Name", "Held by", "Lease", "Since revision", "Seconds left", "Waiting"], held);
  }
}

/** Null for what has ended meanwhile, or what this user may not read. */
function skipIfHidden(problem) {
  if (problem.status === 403 || problem.status === 404) {
    return null;
  }
  throw problem;
}

function leaseTable(leases) {
  return table("Leases", ["Lease", "Seconds left", "TTL", "Keys"], leases.map((lease) => {
    const keys = [...lease.keys, ...(lease.keysBase64 ?? []).map((key) => textOf(fromBase64(key)))];
    const more = keys.length - KEYS_MAX;
    return [
      element("code", { class: "name whole" }, lease.id),
      lease.remainingSeconds,
      lease.ttlSeconds,
      element("div", { class: "value" },
        ...keys.slice(0, KEYS_MAX).map((key) => element("div", {}, element("code", {}, key))),
        more > 0 ? `and ${number(more)} more` : null,
        keys.length === 0 ? "none" : null),
    ];
  }));
}
