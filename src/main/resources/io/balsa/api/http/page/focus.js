/**
 * Moves the focus to the nearest row or container when its element is removed, hidden or disabled.
 * The focus never moves to another button, which a repeated key press would then trigger.
 */
export function keepFocusNear(fallback) {
  let places = []; // The focused element, and then its substitutes, the nearest first.
  const isUsable = (node) => node?.checkVisibility?.() && !node.matches(":disabled, :is(div, footer):empty, body, html");
  addEventListener("focusin", (event) => {
    places = event.composedPath()
      .flatMap((node) => (node.matches?.("tr, li") ? [node, node.nextElementSibling, node.previousElementSibling] : [node]));
  });
  new MutationObserver(() => {
    if (places.length > 0 && !isUsable(places[0])) {
      const place = places.find(isUsable) ?? fallback;
      place.setAttribute("tabindex", place.getAttribute("tabindex") ?? "-1");
      place.focus({ preventScroll: true });
    }
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["disabled", "hidden"] });
}
