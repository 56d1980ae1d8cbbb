import { element } from "./elements.js";

const HANDLERS = ["onchange", "onclick", "oninput", "onsubmit"];
const SET_BY_USER = ["open", "style", "tabindex"]; // By unfolding details, resizing a text area, and moving the focus.

/**
 * Gives an element new children, but changes only what differs. A node that stays keeps its focus,
 * its selection, its scroll position, and a click that has begun on it.
 *
 * A new node stands for the next old node with the same tag and the same `data-key`. So whatever can
 * move among its siblings, as a table's row can, needs that attribute.
 */
export function update(parent, ...children) {
  updateChildren(parent, element("div", {}, ...children));
}

function updateChildren(shown, wanted) {
  const identity = (node) => `${node.nodeName} ${node.dataset?.key}`;
  const unused = Map.groupBy(shown.childNodes, identity);
  const nodes = [...wanted.childNodes].map((node) => {
    const old = unused.get(identity(node))?.shift();
    return old ? updateNode(old, node) : node;
  });
  // Removals come first, so that the other nodes need not move: a node that is moved loses the focus.
  [...unused.values()].flat().forEach((node) => node.remove());
  nodes.forEach((node, i) => {
    if (shown.childNodes[i] !== node) {
      shown.insertBefore(node, shown.childNodes[i] ?? null);
    }
  });
}

function updateNode(shown, wanted) {
  const text = shown instanceof HTMLTextAreaElement || shown instanceof HTMLSelectElement ? "value" : "nodeValue";
  const wantedText = wanted[text]; // A select forgets its value when its options move.
  if (shown instanceof Element) {
    shown.getAttributeNames().filter((name) => !wanted.hasAttribute(name) && !SET_BY_USER.includes(name))
      .forEach((name) => shown.removeAttribute(name));
    [...wanted.attributes].filter(({ name, value }) => shown.getAttribute(name) !== value)
      .forEach(({ name, value }) => shown.setAttribute(name, value));
    HANDLERS.forEach((name) => { shown[name] = wanted[name]; });
    updateChildren(shown, wanted);
  }
  if (shown[text] !== wantedText) {
    shown[text] = wantedText;
  }
  return shown;
}
