import { askMember } from "./api.js";
import { element, note, number, repeat, shortened, table } from "./elements.js";
import { labelAge } from "./outcomes.js";
import { update } from "./update.js";

const POLL_MILLIS = 5000;
const PREFIX = "balsa/vertx-nodes/";
const NODES_MAX = 200;

/** A card with the nodes of the Vert.x clusters that use this store; hidden while there are none. */
export function nodesCard(signal) {
  const content = element("div");
  const card = element("div", { class: "card", hidden: true }, content);
  const setReadAt = labelAge(card, signal);
  let isDenied = false;

  repeat(POLL_MILLIS, signal, async () => {
    if (isDenied) { // Each refusal would count as a failed request.
      return;
    }
    try {
      // From this member's own state, which needs no leader.
      show(await askMember(`v1/kv?prefix=${PREFIX}&limit=${NODES_MAX}&consistency=serializable`, { signal }));
    } catch (problem) {
      isDenied = problem.status === 403;
      card.hidden = !isDenied;
      setReadAt(null);
      update(content, note(`The Vert.x nodes cannot be read: ${problem.message}`));
    }
  });

  function show({ items, count }) {
    const rows = items.map(rowOf).filter(Boolean);
    const more = count - items.length;
    card.hidden = rows.length === 0;
    setReadAt(Date.now());
    update(content,
      element("h2", {}, "Vert.x nodes"),
      table("Vert.x nodes", ["Cluster", "Node", "Event bus", "Consumers", "Process"], rows, rows.map(([, node]) => node.textContent)),
      more > 0 ? note(`and ${number(more)} more, below the key prefix ${PREFIX}`) : null);
  }

  return card;
}

/** Null if the item has another form: anybody may have written it. */
function rowOf({ key, value }) {
  try {
    const [, cluster, node] = key.slice(PREFIX.length).match(/^([^/]*)\/(.*)$/s);
    const { eventBus, consumers, process } = JSON.parse(value);
    if (typeof eventBus !== "string" || typeof process !== "string" || typeof consumers !== "number") {
      return null;
    }
    return [
      element("strong", { class: "name" }, shortened(cluster)),
      element("code", {}, shortened(node)),
      element("code", {}, shortened(eventBus) || "–"),
      consumers,
      shortened(process),
    ];
  } catch {
    return null;
  }
}
