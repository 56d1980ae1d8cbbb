import { isLoggedIn, logIn, logOut } from "./api.js";
import { show as cluster } from "./cluster.js";
import { element, field } from "./elements.js";
import { show as keys } from "./keys.js";
import { show as leases } from "./leases.js";
import { show as watch } from "./watch.js";

const VIEWS = { cluster, keys, watch, leases };
const content = document.getElementById("content");
const logOutButton = document.getElementById("log-out");
let shown = null; // Ends what the present view does.

/** Shows the view that the address names: #/view?name=value. */
function show() {
  const [path, query] = location.hash.slice(2).split("?");
  const name = VIEWS[path] ? path : "cluster";
  shown?.abort();
  shown = new AbortController();
  for (const link of document.querySelectorAll("nav a")) {
    if (link.hash === `#/${name}`) {
      link.setAttribute("aria-current", "page");
    } else {
      link.removeAttribute("aria-current");
    }
  }
  document.title = "Balsa";
  logOutButton.hidden = !isLoggedIn();
  const { signal } = shown;
  const trouble = element("p", { class: "card bad", role: "alert", hidden: true });
  const view = element("div");
  content.replaceChildren(trouble, view);
  /** Tells the user why something was not done; null takes that back. */
  const report = (problem) => {
    if (signal.aborted) {
      return;
    }
    if (problem?.status === 401) {
      shown.abort();
      logOut();
      logOutButton.hidden = true;
      document.title = "Balsa";
      content.replaceChildren(logInForm());
      return;
    }
    trouble.hidden = problem === null;
    trouble.textContent = problem?.message ?? "";
  };
  VIEWS[name]({ view, signal, report, query: new URLSearchParams(query) });
}

function logInForm() {
  const user = element("input", { name: "user", autocomplete: "username", required: true });
  const password = element("input", { type: "password", name: "password", autocomplete: "current-password" });
  const trouble = element("p", { class: "bad", role: "alert" });
  const form = element("form", {
    onsubmit: async (event) => {
      event.preventDefault();
      try {
        await logIn(user.value, password.value);
        show();
      } catch (problem) {
        trouble.textContent = problem.message;
      }
    },
  }, field("User", user), field("Password", password), element("button", { class: "main" }, "Log in"));
  return element("div", { class: "card" }, element("h1", {}, "Log in"), trouble, form);
}

logOutButton.addEventListener("click", () => {
  logOut();
  show();
});
addEventListener("hashchange", () => {
  show();
  content.focus();
});
show();
