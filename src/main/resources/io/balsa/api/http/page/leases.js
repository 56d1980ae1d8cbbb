import { ask, fromBase64, textOf } from "./api.js";
import { counted, element, number, repeat, table } from "./elements.js";
import { lockTable, skipIfHidden } from "./locks.js";

const POLL_MILLIS = 2000;
const LEASES_MAX = 200;
const KEYS_MAX = 5;

/** The leases with their keys, and who holds which lock or was elected. */
export function show({ view, signal, report }) {
  const count = element("p", { class: "quiet", role: "status" });
  const leases = element("div");
  const locks = element("div");
  const outcome = element("p", { role: "alert" });
  const scope = element("p", { class: "quiet", hidden: true }, `Only those of the first ${LEASES_MAX} leases are shown.`);
  view.append(
    element("h1", {}, "Leases and locks"),
    element("div", { class: "card" }, element("h2", {}, "Locks and elections"), scope, locks, outcome),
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
      locks.replaceChildren(await lockTable(shown, signal, (text) => { outcome.textContent = text; }));
      report(null);
    } catch (problem) {
      report(problem);
    }
  });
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
