import { ask, isLoggedIn, lastAnswer, logIn, logOut, NO_ANSWER, outage, Problem, setOutage } from "./api.js";
import { show as cluster } from "./cluster.js";
import { element, field, moment, repeat } from "./elements.js";
import { keepFocusNear } from "./focus.js";
import { show as keys } from "./keys.js";
import { show as leases } from "./leases.js";
import { refreshView } from "./outcomes.js";
import { writes } from "./settings.js";
import { update } from "./update.js";
import { show as watch } from "./watch.js";

const VIEWS = { cluster, keys, watch, leases };
const POLL_MILLIS = 1000;
const STATUS_MILLIS = 4000; // A member that takes longer to tell its status counts as silent.
const content = document.getElementById("content");
const logOutButton = document.getElementById("log-out");
let shown = null; // Ends what the present view does.

/** Shows the view that the address names: #/view?name=value. */
function show() {
  const [path, ...query] = location.hash.slice(2).split("?");
  const name = Object.hasOwn(VIEWS, path) ? path : "cluster";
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
  const trouble = element("p", { class: "card bad trouble", role: "alert" });
  const view = element("div");
  content.replaceChildren(trouble, view);
  let failure = null; // Why the view could not read something.
  // The view of the cluster reports outages itself, in detail.
  const showTrouble = () => update(trouble, outage && name !== "cluster" ? `${outage.message} What you see here may be out of date.` : failure?.message);
  /** Tells the user why something could not be read; null takes that back. */
  const report = (problem) => {
    if (signal.aborted) {
      return;
    }
    if (problem?.status === 401) {
      askToLogIn();
      return;
    }
    failure = problem;
    showTrouble();
  };
  setOutage(null);
  VIEWS[name]({ view, signal, report, query: new URLSearchParams(query.join("?")) });
  repeat(POLL_MILLIS, signal, async () => {
    const found = await findOutage(signal, report);
    if (!signal.aborted) {
      const hasEnded = outage && !found;
      setOutage(found);
      showTrouble();
      if (hasEnded) {
        refreshView();
      }
    }
  });
}

/** Says why this member cannot serve a view; null if it can. */
async function findOutage(signal, report) {
  try {
    const { leader } = await ask("v1/status", { signal, millis: STATUS_MILLIS });
    return leader ? null : new Problem(503, "no-leader", "This member knows no leader.");
  } catch (problem) {
    if (problem.status === 401) {
      report(problem);
    }
    // A timeout alone proves nothing: the browser may have queued the request behind others.
    const isSilent = problem.kind === NO_ANSWER && Date.now() - lastAnswer >= STATUS_MILLIS - POLL_MILLIS;
    return isSilent ? new Problem(0, NO_ANSWER, `This member has not responded since ${moment(lastAnswer)}.`) : null;
  }
}

function askToLogIn() {
  shown.abort();
  logOut();
  logOutButton.hidden = true;
  document.title = "Balsa";
  content.replaceChildren(logInForm());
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
  location.reload(); // The next user must not see this user's drafts and outcomes.
});
document.querySelector(".skip").addEventListener("click", (event) => {
  event.preventDefault(); // The fragment of the address names the view.
  content.focus();
});
addEventListener("hashchange", () => {
  show();
  content.focus();
});
document.addEventListener("visibilitychange", refreshView);
document.getElementById("read-only").hidden = writes;
keepFocusNear(content);
show();
