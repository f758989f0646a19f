// The panel's script. Every page works without it; it makes lists answer while one types, keeps live parts fresh, and gives keys.
(() => {
  "use strict";
  const html = window.trustedTypes
    ? trustedTypes.createPolicy("panel", { createHTML: (text) => text })
    : { createHTML: (text) => text };
  const say = (text) => { const place = document.getElementById("said"); if (place) place.textContent = text; };

  // On a phone, the tabs can be wider than the window.
  for (const tab of document.querySelectorAll(".tabs [aria-current]")) tab.parentElement.scrollLeft = tab.offsetLeft - innerWidth / 3;

  // Puts the same part of another page in the place of a part of this one.
  const under = {};
  async function swap(id, url) {
    under[id]?.abort();
    under[id] = new AbortController();
    const answer = await fetch(url, { signal: under[id].signal, headers: { "X-Part": id } });
    if (answer.redirected || !answer.ok) return false;
    const page = new DOMParser().parseFromString(html.createHTML(await answer.text()), "text/html");
    const [old, fresh] = [document.getElementById(id), page.getElementById(id)];
    if (!old || !fresh) return false;
    // The field in which somebody types keeps its text, its cursor and the focus.
    const focused = document.activeElement;
    const twin = old.contains(focused) && focused.id && page.getElementById(focused.id);
    if (old.matches("[data-live]")) keepLiveState(old, page);
    const scrolled = [...old.querySelectorAll("[data-live] table")].map((table) => table.parentElement.scrollLeft);
    old.replaceWith(fresh);
    fresh.querySelectorAll("[data-live] table").forEach((table, n) => { table.parentElement.scrollLeft = scrolled[n] ?? 0; });
    fresh.querySelector("summary[data-focus]")?.focus({ preventScroll: true });
    if (twin) {
      twin.replaceWith(focused);
      focused.focus({ preventScroll: true });
    }
    return fresh;
  }

  // A date picker ignores pasted text. As a text field it takes it, and the server reads the times that we print.
  document.addEventListener("paste", (event) => {
    const field = document.activeElement;
    const text = event.clipboardData.getData("text").trim();
    if (!text || !field.matches("input[type=date], input[type=datetime-local]") || field.readOnly) return;
    event.preventDefault();
    field.type = "text";
    field.value = text;
    field.dispatchEvent(new Event("change", { bubbles: true }));
  });

  // Lists answer from the third letter on.
  let timer;
  document.addEventListener("input", (event) => {
    const form = event.target.closest("form[data-swap]");
    if (!form) return;
    clearTimeout(timer);
    if (event.target.type === "search" && event.target.value.length && event.target.value.length < 3) return;
    timer = setTimeout(async () => {
      const url = `${form.getAttribute("action")}?${new URLSearchParams(new FormData(form))}`;
      try {
        const fresh = await swap(form.dataset.swap, url);
        if (!fresh) return;
        history.replaceState(null, "", url);
        // The export is outside the list, and would keep the old filter.
        document.querySelector(`a[href^="${form.getAttribute("action")}?"][href$="as=csv"]`)?.setAttribute("href", `${url}&as=csv`);
        say(fresh.querySelector("caption")?.textContent ?? "");
      } catch { /* a newer question took its place */ }
    }, 120);
  });

  // A list that selects what its form edits brings the stored values of its choice. What the user has typed stays.
  document.addEventListener("change", async ({ target }) => {
    if (!target.matches("select[data-reload]")) return;
    const { form } = target;
    const url = new URL(target.dataset.reload, location.href);
    for (const list of form.querySelectorAll("select[data-reload]")) url.searchParams.set(list.name, list.value);
    const inputs = [...form.querySelectorAll("input")];
    const fresh = await swap(form.id, url).catch(() => false);
    if (!fresh) return;
    fresh.removeAttribute("autocomplete");
    for (const input of inputs) if (input.value !== input.defaultValue) fresh.elements[input.name].value = input.value;
  });

  // The search suggests from the second letter on. The arrow keys move the focus through its links.
  const search = document.getElementById("q");
  const closeSuggestions = () => {
    clearTimeout(timer);
    under.suggest?.abort();
    document.getElementById("suggest").replaceChildren();
  };
  search?.addEventListener("input", () => {
    if (search.value.trim().length < 2) return closeSuggestions();
    clearTimeout(timer);
    const url = `/search?${new URLSearchParams({ q: search.value, as: "suggestions" })}`;
    timer = setTimeout(() => swap("suggest", url).then((fresh) => fresh && say(fresh.dataset.count), () => {}), 120);
  });
  search?.form.addEventListener("keydown", (event) => {
    if (event.key === "Escape") {
      search.focus();
      closeSuggestions();
    }
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const stops = [search, ...search.form.querySelectorAll("a")];
    stops.at((stops.indexOf(document.activeElement) + step) % stops.length).focus();
  });
  // Safari gives a clicked link no focus, which would close the suggestions before the click.
  search?.form.addEventListener("mousedown", (event) => event.target.closest("a") && event.preventDefault());

  // Menus close on Escape and on a click elsewhere.
  document.addEventListener("click", (event) => {
    for (const menu of document.querySelectorAll(".drop[open]")) if (!menu.contains(event.target)) menu.open = false;
  });
  document.addEventListener("keydown", (event) => {
    const menu = event.key === "Escape" && document.querySelector(".drop[open]");
    if (!menu) return;
    menu.open = false;
    menu.querySelector("summary").focus();
  });

  // The box in a list's head selects the page, and shows whether all its rows are selected.
  document.addEventListener("change", ({ target }) => {
    const head = target.form?.querySelector("[data-select-page]");
    if (!head) return;
    const rows = [...target.form.querySelectorAll("tbody .tick input")];
    if (target === head) for (const row of rows) row.checked = head.checked;
    head.checked = rows.every((row) => row.checked);
  });

  // The subtitle and the node's state change together with the live part. What the reader has unfolded stays unfolded.
  function keepLiveState(old, page) {
    for (const summary of [".head .lede", ".rail .fresh"]) {
      const fresh = page.querySelector(summary);
      if (fresh) document.querySelector(summary)?.replaceWith(fresh);
    }
    for (const details of old.querySelectorAll("section details")) {
      const card = details.closest("section");
      const twins = page.getElementById(card.getAttribute("aria-labelledby"))?.closest("section").querySelectorAll("details");
      const twin = twins?.[[...card.querySelectorAll("details")].indexOf(details)];
      if (!twin) continue;
      twin.open = details.open;
      if (details.querySelector("summary") === document.activeElement) twin.querySelector("summary").dataset.focus = "";
    }
  }

  // The note goes away with the part, when that is replaced.
  function markStale(part, updated) {
    if (part.querySelector(".stale")) return;
    const time = updated.toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "long", timeZone: "UTC" });
    const textContent = `${part.dataset.staleText} ${time}`;
    part.prepend(Object.assign(document.createElement("div"), { className: "note warn stale", textContent }));
    say(textContent);
  }

  // Live parts are asked for again every few seconds, while somebody looks and has not paused them.
  (async () => {
    const live = () => document.querySelector("[data-live]");
    let updated = new Date();
    for (;;) {
      await new Promise((wake) => setTimeout(wake, 1000 * (live()?.dataset.live ?? 5)));
      const hasSelection = !getSelection().isCollapsed && live()?.contains(getSelection().anchorNode);
      const isInUse = hasSelection || document.querySelector("[data-live] :focus:not([data-pause], summary)");
      if (!live() || document.hidden || document.documentElement.dataset.paused) continue;
      if (isInUse) {
        if (new Date() - updated > 30000) markStale(live(), updated);
        continue;
      }
      // A request that hangs is given up, and the next one aborts it.
      const timeout = new Promise((wake) => setTimeout(wake, 10000));
      const fresh = await Promise.race([swap(live().id, live().dataset.url ?? location.href).catch(() => {}), timeout]);
      if (fresh) updated = new Date(); else markStale(live(), updated);
    }
  })();
  document.addEventListener("click", (event) => {
    const pause = event.target.closest("[data-pause]");
    if (!pause) return;
    event.preventDefault();
    const root = document.documentElement;
    if (root.dataset.paused) delete root.dataset.paused; else root.dataset.paused = "1";
    [pause.textContent, pause.dataset.pause] = [pause.dataset.pause, pause.textContent];
  });

  document.addEventListener("click", (event) => {
    if (!event.target.closest("[data-print]")) return;
    event.preventDefault();
    print();
  });

  // Passkeys: the browser answers the form's challenge, and the form carries the answer.
  const bytes = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
  const base64 = (data) => data && btoa(String.fromCharCode(...new Uint8Array(data))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  for (const form of window.PublicKeyCredential ? document.querySelectorAll("form[data-passkey]") : []) {
    document.querySelector("[data-no-passkeys]")?.remove();
    form.hidden = false;
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      event.stopPropagation();
      const options = JSON.parse(form.dataset.options, (_, value) => value ?? undefined);
      const publicKey = options.publicKey ?? options;
      publicKey.challenge = bytes(publicKey.challenge);
      for (const item of [publicKey.user, ...(publicKey.excludeCredentials ?? [])]) if (item) item.id = bytes(item.id);
      if (publicKey.user) publicKey.user.displayName ||= publicKey.user.name;
      try {
        const { id, response } = await navigator.credentials[form.dataset.passkey]({ publicKey });
        const isNew = form.dataset.passkey === "create";
        const answer = isNew ? { transports: [] } : { id };
        const parts = isNew ? ["attestationObject"] : ["authenticatorData", "signature", "userHandle"];
        for (const part of ["clientDataJSON", ...parts]) answer[part] = base64(response[part]);
        form.elements.passkey.value = JSON.stringify({ ...answer, clientExtensionResults: {} });
        form.submit();
      } catch {
        const place = form.querySelector("[data-error]");
        place.textContent = place.dataset.error;
      }
    });
  }

  // A button copies the text before it.
  for (const button of document.querySelectorAll("[data-copy]")) {
    button.hidden = !navigator.clipboard;
    button.addEventListener("click", async () => {
      await navigator.clipboard.writeText(button.previousElementSibling.textContent);
      button.textContent = button.dataset.copy;
    });
  }

  // No new page follows a download.
  const isDownload = (form) => form.elements.as?.value === "csv";

  // A form is sent once.
  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (form.method !== "post" || isDownload(form)) return;
    if (form.dataset.sent) return event.preventDefault();
    form.dataset.sent = "1";
    if (form.matches(".in")) history.replaceState({ ...history.state, once: form.elements.once.value }, "");
  });
  addEventListener("pageshow", () => document.querySelectorAll("form[data-sent]").forEach((form) => delete form.dataset.sent));

  // Back may fetch a form again. The browser restores its input, so it needs the id with which that was sent.
  const arrival = performance.getEntriesByType("navigation")[0]?.type;
  for (const form of document.querySelectorAll("form.in[method=post]")) {
    form.removeAttribute("autocomplete");
    if (arrival === "back_forward" && history.state?.once) form.elements.once.value = history.state.once;
  }

  // Browsers can't go back to a response to POST, so the history gets a page that they can open. A result gets it at once,
  // so that a reload sends nothing. A review or an error gets it when the user goes on, so that a reload keeps the input.
  const order = document.querySelector("form#register");
  if ("historyUrl" in document.body.dataset && !order) {
    const url = new URL(document.body.dataset.historyUrl, location.href);
    const replace = () => history.replaceState(null, "", url);
    if ("result" in document.body.dataset) {
      url.searchParams.set("already-sent", "yes");
      replace();
    }
    document.addEventListener("submit", (event) => isDownload(event.target) || replace(), { capture: true });
    document.addEventListener("click", (event) => event.target.closest("a[href]") && replace());
  }

  // A step of a registration keeps its input in the history, and the server shows the step again from that. This changes
  // nothing, and a review is never repeated.
  if (order) {
    const path = "/domains/new";
    const step = order.elements.step?.value;
    const remember = () => history.replaceState(step && { step, input: [...new FormData(order)] }, "", path);
    const earlier = arrival !== "navigate" && history.state;
    if (earlier?.input) {
      const form = Object.assign(document.createElement("form"), { method: "post", action: `${path}?step=${earlier.step}` });
      for (const [name, value] of earlier.input) form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
      document.body.appendChild(form).submit();
    } else {
      remember();
      order.addEventListener("submit", remember);
    }
  }

  // Keys: / searches, j and k go through the rows of a list.
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest("input, textarea, select")) return;
    if (event.key === "/") {
      event.preventDefault();
      document.getElementById("q")?.focus();
    } else if (event.key === "j" || event.key === "k") {
      const rows = [...document.querySelectorAll("tbody a.name")];
      const at = rows.indexOf(document.activeElement) + (event.key === "j" ? 1 : -1);
      rows[Math.max(0, Math.min(at, rows.length - 1))]?.focus();
    }
  });
})();
